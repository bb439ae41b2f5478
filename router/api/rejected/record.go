// Package rejected records the sends that a node rejects, and serves GET /rejected-sends.
package rejected

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"net/http"
	"slices"
	"strings"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/address/addresstext"
	"session-manager/node/cloudapi"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/node/sendrules"
	"session-manager/router/call"
	"session-manager/router/internal/jsonbody"
)

// Store holds the rejected sends of all accounts. Reject and Accept don't block.
type Store interface {
	Reject(c ownership.Cliente, id account.SendIdentity, r account.RejectedSend)
	// Accept resolves the rejections of a send's earlier attempts.
	Accept(c ownership.Cliente, id account.SendIdentity)
	// Addresses returns all JIDs under which callers may have named a recipient.
	Addresses(ctx context.Context, c ownership.Cliente, to address.Chat) (address.Chat, error)
	// List returns the entries for these JIDs, or all for nil, the latest first.
	List(ctx context.Context, c ownership.Cliente, to address.Chat) ([]account.RejectedSend, error)
}

// Recorder records the outcomes of authorized requests to send, on the node that received them.
type Recorder struct {
	Store func() Store // returns nil while this node is starting
	Next  func(*call.Request) call.Response
}

var sendRoutes = slices.Concat(sendrules.GroupMessage.Routes, sendrules.Deletion.Routes, sendrules.Status.Routes)

// Serve passes a request to Next, and records its outcome.
func (r Recorder) Serve(req *call.Request) call.Response {
	if !slices.Contains(sendRoutes, req.Action.Route) {
		return r.Next(req)
	}

	id := identify(req) // before the router adds a key of its own
	resp := r.Next(req)
	r.record(req, id, &resp)
	return resp
}

// Unserved records a request that a limit has kept from Serve. Its recipient is unknown if its body wasn't read.
func (r Recorder) Unserved(req *call.Request, resp call.Response) {
	if slices.Contains(sendRoutes, req.Action.Route) {
		r.record(req, identify(req), &resp)
	}
}

func (r Recorder) record(req *call.Request, id account.SendIdentity, resp *call.Response) {
	store := r.Store()
	if store == nil {
		return
	}
	if resp.Status < http.StatusBadRequest {
		store.Accept(req.Cliente, id)
		return
	}

	code := resp.ErrorCode()
	recipient, isSend := recipientOf(req)
	if code == codes.Forbidden.Name || !isSend {
		return
	}
	sendKey := sendKeyOf(req)
	if code == codes.KeyReused.Name { // the key is another message's, whose replay resolves nothing
		id.Key = id.Request
		sendKey = ""
	}
	store.Reject(req.Cliente, id, account.RejectedSend{
		Recipient: recipient, SendKey: sendKey, Route: req.Action.Route, Code: code, KeyName: req.KeyName(), RequestID: req.RequestID,
	})
}

// sendKeyOf returns the key whose stored send proves that a request has had its whole effect, or "". The outbox has keys of its own, and
// an album or a status consists of several messages.
func sendKeyOf(req *call.Request) string {
	route := req.Action.Route
	if route == "POST /outbox" || slices.Contains(sendrules.Status.Routes, route) || bytes.Contains(req.Body, []byte(`"album"`)) {
		return ""
	}
	return req.Key
}

// identify hashes a request without parsing it, because accepted sends pay for this too.
func identify(req *call.Request) (id account.SendIdentity) {
	body := sha256.Sum256(req.Body)
	all := append(make([]byte, 0, 256), body[:]...)
	for _, part := range [...]string{req.Action.Route, req.Arg("id"), req.Arg("chat")} {
		all = append(append(all, part...), 0)
	}
	if req.File != nil {
		all = append(all, req.File.SHA256[:]...)
	}
	if len(req.Body) == 0 { // only the key tells unread requests apart
		all = append(all, req.Key...)
	}
	id.Request = sha256.Sum256(all)

	id.Key = id.Request
	if req.Key != "" {
		id.Key = sha256.Sum256([]byte(req.Key))
	}
	return id
}

// recipientOf returns the JID that a request names, or "". isSend is false for the Cloud API's read receipt, which shares its route.
func recipientOf(req *call.Request) (jid string, isSend bool) {
	body, _ := jsonbody.Object(req.Body)
	field := func(name string) string {
		text, _ := jsonbody.Text(body[name])
		return text
	}

	to := cmp.Or(field("to"), field("recipient"), field("chat"), req.Arg("chat"))
	if user, ok := cloudapi.ParseUserID(to); ok {
		to = user
	}
	jids, _ := addresstext.Parse(to)
	return strings.Clone(jids.JID()), req.Action.Flags&call.Cloud == 0 || field("status") != "read"
}
