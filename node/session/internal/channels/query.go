package channels

import (
	"context"
	"errors"
	"fmt"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/conn"
)

// WhatsApp's error codes.
const (
	codeUnauthorized = 401
	codeForbidden    = 403
	codeNotFound     = 404
)

// errFailedAtWhatsApp means that WhatsApp responded to a change with an internal error, possibly after applying it.
var errFailedAtWhatsApp = fmt.Errorf("%w: WhatsApp reported an internal error", ownership.ErrUnknownOutcome)

// isPartial reports whether err comes from the errors of a GraphQL response, which may have usable data as well.
func isPartial(err error) bool { return errors.As(err, new(types.GraphQLError)) }

// graphQLRejection returns the rejection in the errors of a GraphQL response, or nil if WhatsApp failed for reasons of its own.
func (s Service) graphQLRejection(what string, err error) error {
	failure, _ := errors.AsType[types.GraphQLError](err)
	if code := failure.Extensions.ErrorCode; conn.IsRejectionCode(code) {
		return s.Conn.QueryRejection(what, code, new(waBinary.Node))
	}
	return nil
}

// query runs a read-only call. It fails with ErrChannelUnknown or an error of conn.Conn.QueryError.
func (s Service) query(ctx context.Context, call func(context.Context, *whatsmeow.Client) error) error {
	err := s.Conn.RunQuery(ctx, call)
	if !isPartial(err) {
		return explainNotFound(s.Conn.QueryError(err))
	}
	if rejection := s.graphQLRejection("query", err); rejection != nil {
		return explainNotFound(rejection)
	}
	return fmt.Errorf("%w: %v", account.ErrNoResponse, err)
}

// change runs a call that changes something, exactly once. It fails with ErrChannelUnknown or an error of conn.Conn.Mutate.
func (s Service) change(ctx context.Context, call func(context.Context, *whatsmeow.Client) error) error {
	var response error // an error in WhatsApp's response that RunOnce doesn't know
	err := s.Conn.RunOnce(ctx, func(ctx context.Context, client *whatsmeow.Client) error {
		switch err := call(ctx, client); {
		case conn.MessageErrorCode(err) != 0:
			response = s.Conn.TranslateError(err)
		case isPartial(err):
			if response = s.graphQLRejection("change", err); response == nil {
				response = errFailedAtWhatsApp
			}
		default:
			return err
		}
		return nil
	})
	if err == nil {
		err = response
	}
	return explainNotFound(err)
}

func explainNotFound(err error) error {
	if rejectionCode(err) == codeNotFound {
		return account.ErrChannelUnknown
	}
	return err
}

// rejectionCode returns the code with which WhatsApp rejected a request, or 0.
func rejectionCode(err error) int {
	if rejection, ok := errors.AsType[*account.RejectedError](err); ok {
		return rejection.Code
	}
	return 0
}
