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
	Serve func(req *call.Request) call.Response
	// Exists reports whether an account exists. A request for an unknown account must not start a pairing.
	Exists func(ctx context.Context, c ownership.Cliente) (bool, error)
	// Country returns the country of an account's number, or "".
	Country func(ctx context.Context, c ownership.Cliente) (string, error)
	// Log returns nil while this node is starting.
	Log         func() Log
	Webhooks    Webhooks
	Files       Files
	FileTimeout time.Duration // timeout for a message with a file
}

// Webhooks manages the single webhook per account that Cloud API requests can set.
type Webhooks interface {
	// Callback returns the webhook's URL, or "" if there is none.
	Callback(ctx context.Context, req *call.Request) (url string, err error)
	// SetCallback replaces the webhook once its endpoint has echoed a challenge. An empty url deletes it. secret signs
	// its deliveries.
	SetCallback(ctx context.Context, req *call.Request, url, verifyToken, secret string) call.Response
}

// Handler serves Cloud API requests.
type Handler struct{ cfg Config }

// New returns a Handler.
func New(cfg Config) *Handler { return &Handler{cfg} }

// product is the value of every messaging_product field.
const product = "whatsapp"

// success returns the response for a request without a result.
func success() call.Response {
	return call.JSON(http.StatusOK, struct {
		Success bool `json:"success"`
	}{true})
}

// native runs a native action on behalf of the same caller. body is encoded as JSON unless it is nil.
func (h *Handler) native(req *call.Request, route string, body any, args ...call.Arg) call.Response {
	own := *req
	own.Action, own.Args, own.Body, own.File = h.cfg.Find(route), args, nil, nil
	if body != nil {
		text, err := json.Marshal(body)
		if err != nil {
			panic(err) // our bodies can always be marshaled
		}
		own.Body = text
	}
	resp := h.cfg.Serve(&own)
	req.Key = own.Key // keep an automatic key, which the delivery report needs
	return h.explainNotReady(req, resp)
}

// explainNotReady turns SESSION_NOT_READY into a more specific error if the account is banned or connecting. Other
// responses are returned unchanged.
func (h *Handler) explainNotReady(req *call.Request, resp call.Response) call.Response {
	if !hasCode(&resp, codes.SessionNotReady) {
		return resp
	}
	s, rejected := h.session(req)
	switch native := nativeError(&resp); {
	case rejected.Status != 0:
	case s.isBanned():
		return rejectAs(req, metaBanned, native)
	case s.State.IsTransitional():
		b := rejectAs(req, metaUnavailable, native)
		b.RetryAfter = 1
		return b
	}
	return resp
}

// ForAccount wraps a handler so that it runs only if the path identifies an existing account.
func (h *Handler) ForAccount(
	serve func(*Handler, context.Context, *call.Request) call.Response,
) func(context.Context, *call.Request) call.Response {
	return func(ctx context.Context, req *call.Request) call.Response {
		if _, isFile := cloudapi.ParseMediaID(req.Arg("id")); isFile {
			return req.Reject(codes.NotFound)
		}
		switch known, err := h.cfg.Exists(ctx, req.Cliente); {
		case err != nil:
			return req.Reject(codes.StoreUnavailable)
		case !known:
			return reject(req, metaNotFound, "Account "+req.Cliente.String()+" does not exist; link it through the native API first")
		}
		return serve(h, ctx, req)
	}
}
