// Package admin serves the routes that manage the cluster, API keys, the audit log and webhooks, and the console's pages. Any node
// responds to them from the store and etcd, without an account's owner. Each resource's file starts with its rows of the route table.
package admin

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

// Config is what a Desk is made of. What is a function returns nil while this node is starting.
type Config struct {
	Node     string
	Version  string
	OpenAPI  []byte // served at /openapi.yaml
	Operator Operator
	Orders   Orders
	Stores   func() Stores
	Webhooks func() (Webhooks, Deliveries)
	Keys     *keys.File // of the public port; nil: none are asked for
	// Phone returns an account's phone number as digits, or "" if it isn't known.
	Phone   func(ctx context.Context, c ownership.Cliente) (string, error)
	Entries int           // of the audit, on their way to the store at a time
	Look    time.Duration // that a call to the store may take
	Log     *slog.Logger
}

// Stores are the parts of the store that this package uses. Both fields are nil while the node is starting.
type Stores struct {
	Keys  KeyStore
	Audit AuditStore
}

// Desk serves this package's routes.
type Desk struct {
	cfg      Config
	entries  sync.WaitGroup // of the audit, on their way to the store
	entering chan struct{}  // has one for each
}

// New returns a desk. Wait for it before the process ends.
func New(c Config) *Desk { return &Desk{cfg: c, entering: make(chan struct{}, c.Entries)} }

// Wait returns once the audit's entries are stored, or have failed.
func (d *Desk) Wait() { d.entries.Wait() }

// refuse refuses what the store did not carry out, or was not asked for.
func (d *Desk) refuse(q *call.Call, err error) call.Answer {
	if scope, ok := errors.AsType[scopeError](err); ok {
		return q.RefuseScope(scope.lacks, scope.Error())
	}
	switch {
	case errors.Is(err, account.ErrInvalidWebhook):
		return q.Refuse(codes.InvalidWebhook, err.Error())
	case errors.Is(err, errInvalidKey), errors.Is(err, keys.ErrInvalidName):
		return q.Refuse(codes.InvalidRequest, err.Error())
	case errors.Is(err, account.ErrUnverified):
		return q.Refuse(codes.WebhookUnverified, err.Error())
	case errors.Is(err, account.ErrNoWebhook):
		return q.Refuse(codes.WebhookNotFound)
	case errors.Is(err, errPast):
		return q.Refuse(codes.AlreadyExpired)
	case errors.Is(err, account.ErrNameTaken):
		return q.Refuse(codes.KeyExists)
	}
	return rest.RefuseError(d.cfg.Log, q, err)
}

// Routes returns this package's rows of the route table.
func (d *Desk) Routes() []call.Action {
	return slices.Concat(d.clusterRoutes(), d.keyRoutes(), d.auditRoutes(), d.webhookRoutes(), pageRoutes(d.cfg.OpenAPI))
}

// handlerFunc serves a request at the node that received it.
type handlerFunc = func(context.Context, *call.Call) call.Answer

// operatorRoute returns a row for a route that shows something to operators.
func operatorRoute(route string, is call.Traits, serve handlerFunc) call.Action {
	return call.Action{Name: "operator", Route: route, Scope: keys.Operator, Account: call.NoAccount, Is: is, Any: serve}
}

// commandRoute returns a row for a route by which operators manage the cluster.
func commandRoute(route, query string, is call.Traits, serve handlerFunc) call.Action {
	return call.Action{Name: "order", Route: route, Scope: keys.Operator, Account: call.NoAccount, Query: query, Is: is, Any: serve}
}
