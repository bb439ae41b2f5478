// Package chatscope confines an API key to its chats (keys.Grant.Chats).
//
// It runs on the node that received a request, before and after forwarding, so the limit holds whichever release the account's owner runs.
// Start with the table in rules.go. A route without a row there rejects such a key, so a new route is closed until someone opens it.
//
// A rule either checks the chats that a request names (check.go), or narrows the response. Handlers that read the store narrow their own
// queries to call.Request.Chats. Responses from the owner are filtered here, in groups.go and events.go.
package chatscope

import (
	"context"
	"errors"
	"log/slog"
	"regexp"
	"slices"
	"time"

	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/node/events/chats"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
)

// Guard serves the requests of keys that are limited to chats.
type Guard struct {
	// Next serves a request that the Guard has admitted.
	Next func(req *call.Request) call.Response
	// Chat returns the JID that a phone number or JID names, followed by that of the number's other national form.
	Chat         func(text string) (address.Chat, error)
	ChatLog      func() chats.Log // returns nil while the node is starting
	StoreTimeout time.Duration    // limit for reading the addresses of a key's chats
	Log          *slog.Logger
}

// Applies reports whether a request's key is limited to chats.
func Applies(req *call.Request) bool { return req.Grant != nil && req.Grant.Chats != nil }

// Serve serves a request for which Applies is true.
func (g *Guard) Serve(ctx context.Context, req *call.Request) call.Response {
	r, ok := rules[req.Action.Route]
	if !ok || req.Action.Flags&call.Cloud != 0 {
		return g.reject(req, forbiddenError("can't use this route"))
	}
	if r.check != nil {
		var err error
		if req.Chats, err = g.Addresses(ctx, req.Cliente, req.Grant.Chats); err == nil {
			err = r.check(g, req)
		}
		if err != nil {
			return g.reject(req, err)
		}
	}
	if r.serve != nil {
		return r.serve(g, req)
	}

	resp := g.Next(req)
	if resp.Type == "" { // JSON
		resp.Body = withoutKeyNames(resp.Body)
	}
	return resp
}

// sentByField matches the field sent_by of a message, which is never its first. It can't match inside a text, whose quotes are escaped.
var sentByField = regexp.MustCompile(`,"sent_by":"[\w.-]*"`)

// withoutKeyNames removes sent_by from the messages in a JSON text. The name of another key may reveal whom that key writes to.
func withoutKeyNames(text []byte) []byte { return sentByField.ReplaceAll(text, nil) }

// Addresses returns, sorted, all JIDs under which an account may know a key's chats. They aren't stored with the key, because an account
// learns a person's other address at any time, and each account knows different ones.
func (g *Guard) Addresses(ctx context.Context, c ownership.Cliente, granted []string) ([]string, error) {
	log := g.ChatLog()
	if log == nil {
		return nil, rest.ErrStarting
	}
	names := make([]address.Chat, len(granted))
	for i, jid := range granted {
		var err error
		if names[i], err = g.Chat(jid); err != nil { // a line of the key file that was edited by hand
			names[i] = []string{jid}
		}
	}
	ctx, cancel := context.WithTimeout(ctx, g.StoreTimeout)
	defer cancel()
	found, err := chats.Reader{Log: log}.AddressesOfAll(ctx, c, names)
	list := append([]string{}, found...) // nil would mean that there is no limit
	slices.Sort(list)
	return slices.Compact(list), err
}

// forbiddenError completes the sentence "API key is limited to certain chats, and ...".
type forbiddenError string

func (e forbiddenError) Error() string {
	return "API key is limited to certain chats, and " + string(e)
}

// reject returns the response to an error of a check or of the store.
func (g *Guard) reject(req *call.Request, err error) call.Response {
	if _, ok := errors.AsType[forbiddenError](err); ok {
		return req.Reject(codes.Forbidden, err.Error())
	}
	return rest.RejectError(g.Log, req, err)
}
