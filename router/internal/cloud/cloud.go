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

// Config is what a Desk is made of.
type Config struct {
	// Find returns an action of the product's own API by its route, as "POST /send".
	Find func(route string) *call.Action
	// Serve carries out a call of such an action, wherever the account's owner is.
	Serve func(q *call.Call) call.Answer
	// Known reports whether there is such an account: a request for another one must not begin a pairing.
	Known func(ctx context.Context, c ownership.Cliente) (bool, error)
	// Chat returns the JIDs that a number or a JID may mean, likely ones first, or account.ErrInvalidRecipient.
	Chat func(text string) (jids []string, err error)
	// Log returns nil while this node is starting.
	Log      func() Log
	Webhooks Webhooks
	Files    Files
	FileTime time.Duration // from a message with a file to its answer
}

// Webhooks have the one callback of an account that requests of this shape may set.
type Webhooks interface {
	// Callback returns its URL, "" if there is none.
	Callback(ctx context.Context, q *call.Call) (url string, err error)
	// SetCallback replaces it, once its server has repeated a challenge, and removes it if the URL is "". The secret signs its calls.
	SetCallback(ctx context.Context, q *call.Call, url, verifyToken, secret string) call.Answer
}

// Desk answers requests of the Cloud API's shape.
type Desk struct{ cfg Config }

// New returns a Desk.
func New(cfg Config) *Desk { return &Desk{cfg} }

// product is the value of the field messaging_product, wherever there is one.
const product = "whatsapp"

// done answers a request that has nothing to show.
func done() call.Answer {
	return call.JSON(http.StatusOK, struct {
		Success bool `json:"success"`
	}{true})
}

// native carries out an action of the product's own API for the same caller, with a body that becomes JSON, or none for nil.
func (d *Desk) native(q *call.Call, route string, body any, args ...call.Arg) call.Answer {
	own := *q
	own.Action, own.Args, own.Body, own.File = d.cfg.Find(route), args, nil, nil
	if body != nil {
		text, err := json.Marshal(body)
		if err != nil {
			panic(err) // the bodies are ours; none fails to marshal
		}
		own.Body = text
	}
	a := d.cfg.Serve(&own)
	q.Key = own.Key // one may have been made, by which the owner hears that the caller has the answer
	return d.whyNot(q, a)
}

// whyNot says what keeps an account from doing what was asked, if that is its state. Any other answer stays.
func (d *Desk) whyNot(q *call.Call, a call.Answer) call.Answer {
	if !is(&a, codes.SessionNotReady) {
		return a
	}
	s, refused := d.session(q)
	switch why := said(&a).Message; {
	case refused.Status != 0:
	case s.isBanned():
		return refuse(q, banned, why)
	case s.State.Passing():
		b := refuse(q, busy, why)
		b.RetryAfter = 1
		return b
	}
	return a
}

// Of returns what answers for an account that exists, and that the path names by its number.
func (d *Desk) Of(
	answer func(*Desk, context.Context, *call.Call) call.Answer,
) func(context.Context, *call.Call) call.Answer {
	return func(ctx context.Context, q *call.Call) call.Answer {
		if _, isFile := cloudapi.ParseMediaID(q.Arg("id")); isFile {
			return q.Refuse(codes.NotFound)
		}
		switch known, err := d.cfg.Known(ctx, q.Cliente); {
		case err != nil:
			return q.Refuse(codes.StoreUnavailable)
		case !known:
			return refuse(q, nothingThere, "There is no cliente "+q.Cliente.String()+": it is linked first, by the product's own routes")
		}
		return answer(d, ctx, q)
	}
}
