// Package admin serves the routes that manage the cluster, API keys, the audit log and webhooks, the overview, and the console's pages.
// Any node responds to them from the store and etcd, and only a webhook's attempts come from an account's owner. Each resource's file
// starts with its rows of the route table.
package admin

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/codes"
	"session-manager/node/events/chats"
	"session-manager/node/lib/fair"
	"session-manager/node/ownership"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

// Config configures a Handler. Stores, Webhooks and Events return nil values while the node is starting.
type Config struct {
	Node      string
	Version   string
	OpenAPI   []byte // served at /openapi.yaml
	Operator  Operator
	Placement Placement
	Stores    func() Stores
	Webhooks  func() (Webhooks, Deliveries)
	Events    func() chats.Log
	Forward   func(*call.Request) call.Response // gets a request to its account's owner
	Keys      *keys.File                        // API keys of the public port; nil if none are required
	// Chat returns the JIDs that a phone number or JID may refer to, most likely first.
	Chat func(text string) (address.Chat, error)
	// KeyProblem returns why a Chatwoot bridge's API key no longer lets it send, or "".
	KeyProblem func(ctx context.Context, bridge *account.Webhook) (string, error)
	// Phone returns an account's phone number as digits, or "" if it isn't known.
	Phone          func(ctx context.Context, c ownership.Cliente) (string, error)
	MaxAuditWrites int           // limit on concurrent audit writes, for operators and again for all other callers
	StoreTimeout   time.Duration // timeout for a call to the store
	IsEmulated     bool          // the node has the routes of package emulated
	HasTranscriber bool          // the node has a transcription provider
	Log            *slog.Logger

	// KeyChats returns all JIDs under which an account may know the chats that a key is limited to.
	KeyChats func(ctx context.Context, c ownership.Cliente, granted []string) ([]string, error)

	// Exists reports whether an account exists.
	Exists func(context.Context, ownership.Cliente) (bool, error)
}

// Stores are the parts of the store that this package uses. All fields are nil while the node is starting.
type Stores struct {
	Keys      KeyStore
	Audit     AuditStore
	Overviews Overviews
	Traffic   TrafficStore
	Finder    Finder
}

// Handler serves the routes that need only the store and etcd.
type Handler struct {
	cfg         Config
	auditWrites sync.WaitGroup // audit writes in flight
	exporter    *rest.Exporter

	// Each audit write holds a slot. Operators have their own, so that tenants can't cause their entries to be dropped.
	operatorSlots, tenantSlots *fair.Pool
}

// New returns a Handler. Call Wait before the process exits.
func New(c Config) *Handler {
	slots := int64(c.MaxAuditWrites)
	return &Handler{
		cfg: c, exporter: rest.NewExporter(c.Log), operatorSlots: fair.NewPool(slots).WithoutReserve(), tenantSlots: fair.NewPool(slots),
	}
}

// Wait blocks until all pending audit writes have finished.
func (h *Handler) Wait() { h.auditWrites.Wait() }

// reject maps an error to a response.
func (h *Handler) reject(req *call.Request, err error) call.Response {
	if scope, ok := errors.AsType[scopeError](err); ok {
		return req.RejectScope(scope.missing, scope.Error())
	}
	switch {
	case errors.Is(err, errInvalidKey), errors.Is(err, keys.ErrInvalidName):
		return req.Reject(codes.InvalidRequest, err.Error())
	case errors.Is(err, account.ErrTooManyTests):
		return req.Reject(codes.ServerBusy, err.Error())
	}
	return rest.RejectError(h.cfg.Log, req, err)
}

// Routes returns this package's rows of the route table.
func (h *Handler) Routes() []call.Action {
	return slices.Concat(h.clusterRoutes(), h.overviewRoutes(), h.keyRoutes(), h.auditRoutes(), h.webhookRoutes(), h.usageRoutes(),
		h.searchRoutes(), clientRoutes(), pageRoutes(h.cfg.OpenAPI))
}

// handlerFunc serves a request at the node that received it.
type handlerFunc = func(context.Context, *call.Request) call.Response

// operatorRoute returns a row for a read-only operator route.
func operatorRoute(route string, flags call.Flags, serve handlerFunc) call.Action {
	return call.Action{Name: "operator", Route: route, Scope: keys.Operator, Account: call.NoAccount, Flags: flags, Local: serve}
}

// commandRoute returns a row for a route that operators use to manage the cluster.
func commandRoute(route, query string, flags call.Flags, serve handlerFunc) call.Action {
	return call.Action{Name: "order", Route: route, Scope: keys.Operator, Account: call.NoAccount, Query: query, Flags: flags, Local: serve}
}
