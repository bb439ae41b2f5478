package suspension

import (
	"slices"

	"session-manager/node/sendrules"
	"session-manager/router/call"
)

// verdict says what happens to a request for a suspended account.
type verdict uint8

const (
	allow verdict = iota
	reject
	replayOnly // the send pipeline or the outbox replays an earlier attempt, and rejects anything else
)

// exceptions lists the routes that verdictOf doesn't decide by its general rule.
var exceptions = map[string]verdict{
	// A tenant can see why requests fail.
	"GET /session":        allow,
	"GET /session/plan":   allow,
	"GET /rejected-sends": allow,

	// A tenant can stop messages, and take the number away.
	"DELETE /outbox":       allow,
	"DELETE /outbox/{id}":  allow,
	"POST /session/logout": allow,

	// The rights of a tenant's customers don't depend on an invoice.
	"GET /opt-outs":                  allow,
	"POST /opt-outs":                 allow,
	"GET /opt-outs/{number}":         allow,
	"PUT /opt-outs/{number}":         allow,
	"DELETE /opt-outs/{number}":      allow,
	"GET /contacts/{number}/data":    allow,
	"DELETE /contacts/{number}/data": allow,

	"POST /{id}/messages": allow,  // it becomes a native request, which is checked
	"PATCH /chats/{chat}": reject, // only one of its fields goes through the send pipeline
}

// verdictOf decides about a request for a suspended account. No caller can reach people, and the tenant's keys can do nothing else either.
func verdictOf(req *call.Request) verdict {
	route := req.Action.Route
	if v, ok := exceptions[route]; ok {
		return v
	}

	at := slices.IndexFunc(sendrules.Kinds, func(k *sendrules.Kind) bool { return slices.Contains(k.Routes, route) })
	switch {
	case at >= 0 && sendrules.Kinds[at].IsMessage():
		return replayOnly
	case at >= 0, req.Grant.Tenant() != "":
		return reject
	}
	return allow
}
