package cloud

import (
	"context"
	"encoding/json"
	"net/http"
	"time"

	"session-manager/node/cloudapi"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
)

// Config configures a Handler.
type Config struct {
	// Find returns the native action for a route such as "POST /send".
	Find func(route string) *call.Action
	// Serve runs a native request, forwarding it to the account's owner if necessary.
	Serve func(q *call.Call) call.Answer
	// Exists reports whether an account exists. A request for an unknown account must not start a pairing.
	Known func(ctx context.Context, c ownership.Cliente) (bool, error)
	// Chat returns the JIDs that a number or JID may mean, the likeliest first, or account.ErrInvalidRecipient.
	Chat func(text string) (jids []string, err error)
	// Log returns nil while this node is starting.
	Log      func() Log
	Webhooks Webhooks
	Files    Files
	FileTime time.Duration // timeout for a message with a file
}

// Webhooks manages the single webhook per account that Cloud API requests can set.
type Webhooks interface {
	// Callback returns the webhook's URL, or "" if there is none.
	Callback(ctx context.Context, q *call.Call) (url string, err error)
	// SetCallback replaces the webhook once its endpoint has echoed a challenge. An empty url deletes it. secret signs
	// its deliveries.
	SetCallback(ctx context.Context, q *call.Call, url, verifyToken, secret string) call.Answer
}

// Handler serves Cloud API requests.
type Desk struct{ cfg Config }

// New returns a Handler.
func New(cfg Config) *Desk { return &Desk{cfg} }

// product is the value of every messaging_product field.
const product = "whatsapp"

// success returns the response for a request without a result.
func success() call.Answer {
	return call.JSON(http.StatusOK, struct {
		Success bool `json:"success"`
	}{true})
}

// native runs a native action on behalf of the same caller. body is encoded as JSON unless it is nil.
func (h *Desk) native(q *call.Call, route string, body any, args ...call.Arg) call.Answer {
	own := *q
	own.Action, own.Args, own.Body, own.File = h.cfg.Find(route), args, nil, nil
	if body != nil {
		text, err := json.Marshal(body)
		if err != nil {
			panic(err) // our bodies can always be marshaled
		}
		own.Body = text
	}
	a := h.cfg.Serve(&own)
	q.Key = own.Key // keep an automatic key, which the delivery report needs
	return h.explainNotReady(q, a)
}

// explainNotReady turns SESSION_NOT_READY into a more specific error if the account is banned or connecting. Other
// responses are returned unchanged.
func (h *Desk) explainNotReady(q *call.Call, a call.Answer) call.Answer {
	if !hasCode(&a, codes.SessionNotReady) {
		return a
	}
	s, rejected := h.session(q)
	switch reason := nativeError(&a).Message; {
	case rejected.Status != 0:
	case s.isBanned():
		return reject(q, metaBanned, reason)
	case s.State.Passing():
		b := reject(q, metaUnavailable, reason)
		b.RetryAfter = 1
		return b
	}
	return a
}

// ForAccount wraps a handler so that it runs only if the path identifies an existing account.
func (h *Desk) Of(
	serve func(*Desk, context.Context, *call.Call) call.Answer,
) func(context.Context, *call.Call) call.Answer {
	return func(ctx context.Context, q *call.Call) call.Answer {
		if _, isFile := cloudapi.ParseMediaID(q.Arg("id")); isFile {
			return q.Refuse(codes.NotFound)
		}
		switch known, err := h.cfg.Known(ctx, q.Cliente); {
		case err != nil:
			return q.Refuse(codes.StoreUnavailable)
		case !known:
			return reject(q, metaNotFound, "There is no cliente "+q.Cliente.String()+": it is linked first, by the product's own routes")
		}
		return serve(h, ctx, q)
	}
}
