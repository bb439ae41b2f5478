// Package call represents API requests and responses as plain values, so that they can be built, forwarded, retried and
// compared without HTTP.
//
// Start with [Request] and [Response]. An [Action] describes one operation, and a [Table] finds the action for a route
// or wire number; package router assembles the list of actions. Nodes fall back to the HTTP encoding in http.go for
// requests that don't fit in a frame.
package call

import (
	"cmp"
	"net"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/router/keys"
)

// Request is an authorized API request.
type Request struct {
	Action    *Action
	Cliente   ownership.Cliente // 0 means no account, or all accounts
	Key       string            // Idempotency-Key
	RequestID string
	Deadline  time.Time // when the caller needs the response
	Args      []Arg
	Body      []byte          // valid until the action returns
	File      *account.File   // optional attachment; valid as long as Body
	Grant     *keys.Grant     // permissions of the API key; nil allows everything; not forwarded
	AppSecret string          // app secret of the API key, for actions with NeedsAppSecret; not forwarded
	BaseURL   string          // this service as the caller sees it, https://host:port, for actions with NeedsBaseURL; not forwarded
	Epoch     ownership.Token // epoch of the session that handles the request; set by the owner

	// Credential is the API key or link token that the caller presented, for actions with NeedsCredential. It is not forwarded.
	Credential string
	// From is the address of the caller, for actions with Audited. It is not forwarded.
	From string
	// Caller runs nested requests, for actions with Nests. It is not forwarded.
	Caller Caller
	// Chats holds, sorted, all addresses of the chats that the caller's key is limited to, or nil if there is no limit. Package chatscope
	// sets it. It is not forwarded.
	Chats []string
}

// Arg is a path parameter, a query parameter, or a header that an action reads.
type Arg struct{ Name, Value string }

// Names of arguments that come from headers.
const (
	LastEvent = "Last-Event-ID"
	Wait      = "wait" // seconds that the caller is willing to wait, from "Prefer: wait="
	Accept    = "Accept"

	ChatwootSignature = "X-Chatwoot-Signature"
	ChatwootTimestamp = "X-Chatwoot-Timestamp"
)

// Rejection names an argument that only nodes set. It holds the reason from RejectUnlessRetry.
const Rejection = "rejection"

// RejectUnlessRetry marks a request to be rejected with 400, unless an earlier attempt is stored under its idempotency key. It is for
// mistakes that earlier releases accepted: a caller that got 400 for a delivered message would correct it and send it twice. The first
// reason counts, and an empty one has no effect. Only an action with the flag Replays has earlier attempts.
func (req *Request) RejectUnlessRetry(reason string) {
	if reason != "" && req.Arg(Rejection) == "" {
		req.Set(Rejection, reason)
	}
}

// MisspelledAccount names an argument that only nodes set. It holds the value of a header such as X-Client-Id.
const MisspelledAccount = "misspelled_account"

// ChosenType names an argument that only nodes set. It holds the type that has replaced auto in the body, or the one that was sent.
const ChosenType = "chosen_type"

// SharedNumbering names an argument that only nodes set. It lets the owner renumber a message's choices to continue the previous question.
// It is not part of the body, because that would change the request's hash.
const SharedNumbering = "shared_numbering"

// CloudPreview names an argument that only nodes set. It asks for a link preview if the account has the setting link_previews. It is not
// part of the body, because that would change the request's hash.
const CloudPreview = "cloud_preview"

// Unconverted names an argument that only nodes set. It has the effect of "convert":false without changing the request's hash.
const Unconverted = "unconverted"

// DescribeBodyError returns the message for an error of package jsonbody. A streamed file is no longer part of Body, which shifts columns.
func (req *Request) DescribeBodyError(err error) string {
	if req.File != nil {
		return err.Error() + " (the position does not count the content of file.data)"
	}
	return err.Error()
}

// Arg returns the value of the first argument with the given name, or "" if there is none.
func (req *Request) Arg(name string) string {
	for i := range req.Args {
		if req.Args[i].Name == name {
			return req.Args[i].Value
		}
	}
	return ""
}

// HasArg reports whether the request has an argument, even an empty one.
func (req *Request) HasArg(name string) bool {
	return slices.ContainsFunc(req.Args, func(a Arg) bool { return a.Name == name })
}

// AddPathArgs adds the arguments from the path, unless the path identifies the account.
func (req *Request) AddPathArgs(args PathArgs) {
	if !req.Action.accountInPath() {
		req.Args = append(req.Args, args...)
	}
}

// Set sets an argument, replacing any existing values.
func (req *Request) Set(name, value string) {
	args := make([]Arg, 0, len(req.Args)+1)
	for _, a := range req.Args {
		if a.Name != name {
			args = append(args, a)
		}
	}
	req.Args = append(args, Arg{name, value})
}

// HasScope reports whether the caller's key has the scope.
func (req *Request) HasScope(s keys.Scopes) bool { return req.Grant == nil || req.Grant.HasScope(s) }

// AllowsChat reports whether the caller may use the chat with this JID. It works only on the node that received the request.
func (req *Request) AllowsChat(jid string) bool {
	_, found := slices.BinarySearch(req.Chats, jid)
	return found || req.Chats == nil
}

// missingScopeArg is the argument that tells the owner that the caller's key lacks the read scope.
const missingScopeArg = "lacks"

// CanRead reports whether the caller's key has the read scope. Unlike HasScope, it also works on the owner, after
// ForwardScope.
func (req *Request) CanRead() bool { return req.HasScope(keys.Read) && req.Arg(missingScopeArg) == "" }

// ForwardScope records a missing read scope in the arguments, because the Grant is not forwarded. Only actions that can
// refer to a file need this.
func (req *Request) ForwardScope() {
	if req.Action.Flags&AcceptsFile != 0 && !req.HasScope(keys.Read) {
		req.Set(missingScopeArg, keys.Read.String())
	}
}

// These arguments tell the owner about the caller's key. Only nodes set them.
const (
	keyNameArg      = "key_name"
	keyReferenceArg = "key_reference"
)

// ForwardKey identifies the caller's key in the arguments, because the Grant is not forwarded.
func (req *Request) ForwardKey() {
	if req.Grant != nil {
		req.Set(keyNameArg, req.Grant.Name)
		req.Set(keyReferenceArg, req.Grant.Reference())
	}
}

// KeyReference is like KeyName, but returns keys.Grant.Reference.
func (req *Request) KeyReference() string {
	return cmp.Or(req.Grant.Reference(), req.Arg(keyReferenceArg))
}

// KeyName returns the name of the caller's key, or "" if no key was required. It also works on the owner, after ForwardKey.
func (req *Request) KeyName() string {
	if req.Grant == nil {
		return req.Arg(keyNameArg)
	}
	return req.Grant.Name
}

// AuditCaller returns the fields of an audit entry that identify the request, for an entry that the store writes itself.
func (req *Request) AuditCaller() account.AuditEntry {
	entry := account.AuditEntry{Key: req.KeyName(), From: req.From, Cliente: int64(req.Cliente), RequestID: req.RequestID}
	if host, _, err := net.SplitHostPort(req.From); err == nil {
		entry.From = host
	}
	return entry
}
