// Package intake makes a request unambiguous before anything acts on it. It runs on the node that received the request, so the check of
// a key's chats and the account's owner, which may run another release, all see the same request.
//
// It rejects contradictory parameters, checks the body of a route that takes none (stray.go), applies default_country (country.go), and
// points out numbers that seem to lack their country code (national.go).
package intake

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	"session-manager/node/codes"
	"session-manager/node/lib/parse"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// Serve prepares a request and passes it to next, unless it must be rejected.
func Serve(ctx context.Context, req *call.Request, accounts Accounts, next func(*call.Request) call.Response) call.Response {
	numbers := numberCheck{Accounts: accounts, req: *req}
	reason, err := numbers.rejection(ctx)
	if err != nil {
		return req.Reject(codes.StoreUnavailable)
	}
	req.RejectUnlessRetry(reason)

	flags := req.Action.Flags
	var stray fields
	if flags&call.HasBody == 0 && len(req.Body) > 0 {
		stray = takeStrayBody(req)
	}

	switch {
	case flags&call.TakesCountry == 0:
	case flags&call.HasBody != 0:
		resolveRecipient(req)
	default:
		resolveArg(req, stray)
	}

	if reason := req.Arg(call.Rejection); reason != "" && flags&call.Replays == 0 {
		return req.Reject(codes.InvalidRequest, reason)
	}

	resp := next(req)
	numbers.advise(ctx, &resp)
	if len(stray) > 0 {
		resp.Ignore(slices.Collect(maps.Keys(stray)))
	}
	return resp
}

// fields holds the fields of a JSON object.
type fields = map[string]json.RawMessage

// CheckQuery returns an error if a query parameter isn't text, or has a second value that a handler would overlook. It runs after the check
// of a key's chats, whose 403 takes precedence.
func CheckQuery(req *call.Request) error {
	if req.Action.Flags&(call.Contract|call.Cloud) != 0 {
		return nil
	}

	for _, a := range req.Args {
		if !req.Action.HasParam(a.Name) {
			continue
		}
		if err := parse.CheckEncoding(a.Name, a.Value); err != nil {
			return err
		}
		if a.Value != req.Arg(a.Name) && !slices.Contains(rest.ListParameters, a.Name) {
			return fmt.Errorf("%s can have only one value", a.Name)
		}
	}
	return nil
}
