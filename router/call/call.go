// Package call has a caller's request and its answer as values, so that they can be made, passed to another node, tried again and
// compared without HTTP.
//
//	call.go      Call: what a caller asks for
//	answer.go    Answer, and how a refusal reads
//	action.go    Action: what can be asked for; package router has the table
//	http.go      both as HTTP, which nodes speak where a frame is too small
package call

import (
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/router/keys"
)

// Call is a request that the caller's key allows.
type Call struct {
	Action    *Action
	Cliente   ownership.Cliente // 0: none, or all accounts
	Key       string            // Idempotency-Key
	RequestID string
	Deadline  time.Time // by which the caller has to have its answer
	Args      []Arg
	Body      []byte          // valid until the action returns
	File      *account.File   // that came with Body, valid as long; nil: none did
	Grant     *keys.Grant     // of the caller's key; nil: everything is allowed. Other nodes don't get it
	AppSecret string          // of the key that the request has shown, for actions with Signs. Likewise
	Site      string          // by which the caller reaches this product, as https://host:port, for actions with Links. Likewise
	Epoch     ownership.Token // of the session that answers; set at its node
}

// Arg is a parameter of a path or a query, or a header that an action reads.
type Arg struct{ Name, Value string }

// Names of arguments that come by headers.
const (
	LastEvent = "Last-Event-ID"
	Wait      = "wait" // seconds that the caller has patience for; Prefer: wait=
	Accept    = "Accept"
)

// Rejection names an argument that only nodes set. It holds the reason why a message must be rejected unless the request is a retry.
// Nodes of the previous release ignore it.
const Rejection = "rejection"

// SharedNumbering names an argument that only nodes set. It lets the owner renumber a message's choices to continue the previous question.
// It is not part of the body, because that would change the request's hash. Nodes of the previous release ignore it.
const SharedNumbering = "shared_numbering"

// DescribeBodyError returns the message for an error of package jsonbody. A streamed file is no longer part of Body, which shifts columns.
func (q *Call) DescribeBodyError(err error) string {
	if q.File != nil {
		return err.Error() + " (the position does not count the content of file.data)"
	}
	return err.Error()
}

// Arg returns an argument, and "" if there is none. Of several with one name it returns the first.
func (q *Call) Arg(name string) string {
	for i := range q.Args {
		if q.Args[i].Name == name {
			return q.Args[i].Value
		}
	}
	return ""
}

// Part adds the argument that the path holds, unless that is the account.
func (q *Call) Part(part Arg) {
	if part.Name != "" && !q.Action.namesCliente() {
		q.Args = append(q.Args, part)
	}
}

// Set replaces an argument.
func (q *Call) Set(name, value string) {
	args := make([]Arg, 0, len(q.Args)+1)
	for _, a := range q.Args {
		if a.Name != name {
			args = append(args, a)
		}
	}
	q.Args = append(args, Arg{name, value})
}

// May reports whether the caller's key has a scope.
func (q *Call) May(s keys.Scopes) bool { return q.Grant == nil || q.Grant.May(s) }

// lacks names the argument by which a node tells the owner that the caller's key lacks the scope read.
const lacks = "lacks"

// MayRead reports whether the caller's key has the scope read. Unlike May, it also holds at the owner after PassScope.
func (q *Call) MayRead() bool { return q.May(keys.Read) && q.Arg(lacks) == "" }

// PassScope prepares a call for another node, which does not get the Grant. Only actions that can name a file need it.
func (q *Call) PassScope() {
	if q.Action.Is&Attached != 0 && !q.May(keys.Read) {
		q.Set(lacks, keys.Read.String())
	}
}

// KeyName returns the name of the caller's key, "" if it needs none.
func (q *Call) KeyName() string {
	if q.Grant == nil {
		return ""
	}
	return q.Grant.Name
}
