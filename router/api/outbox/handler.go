// Package outbox serves the routes of an account's outbox. All of them run on the node that received the request, and need only the store,
// so they work while the account is offline or moving. Package node/outbox sends the items.
//
// accept.go adds an item, after request.go has parsed it and check.go has validated it. items.go reads and cancels items, which
// filter.go selects, and body.go and csv.go render. batches.go serves the items that share a tag. numbers.go checks recipients.
package outbox

import (
	"context"
	"errors"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/batches"
	"session-manager/node/codes"
	"session-manager/node/lib/fair"
	"session-manager/node/lib/netguard"
	"session-manager/node/ownership"
	"session-manager/router/api"
	"session-manager/router/call"
	"session-manager/router/internal/rest"
	"session-manager/router/keys"
)

// Store holds the outboxes of all accounts. The comments name errors of package account. A write that fails but may have been committed
// returns ownership.ErrUnknownOutcome.
type Store interface {
	// Accept adds an item, or returns the one that has the request's idempotency key. It fails with ErrNoAccount, ErrKeyReused,
	// ErrOutboxFull, ErrStorageFull or ErrExpiresEarly.
	Accept(ctx context.Context, c ownership.Cliente, r account.OutboxRequest) (item account.OutboxItem, replayed bool, err error)
	// ItemByKey returns the item that has an idempotency key. It fails with ErrNoOutboxItem or ErrKeyReused.
	ItemByKey(ctx context.Context, c ownership.Cliente, key string, bodyHash [32]byte) (account.OutboxItem, error)
	// Item fails with ErrNoOutboxItem.
	Item(ctx context.Context, c ownership.Cliente, id string) (account.OutboxItem, error)
	// Cancel fails with ErrNoOutboxItem or ErrOutboxItemSent.
	Cancel(ctx context.Context, c ownership.Cliente, id string) (account.OutboxItem, error)
	// CancelAll cancels the queued items that match a filter.
	CancelAll(ctx context.Context, c ownership.Cliente, f account.OutboxFilter) (canceled int, err error)
	// ChangeBatch fails with ErrNoBatch or ErrBatchExpiresEarly.
	ChangeBatch(ctx context.Context, c ownership.Cliente, tag string, change account.BatchChange) error
	// Phone returns the number that an account is or was last linked to, or "".
	Phone(ctx context.Context, c ownership.Cliente) (string, error)
	// Wake makes the account's owner look at its items again.
	Wake(ctx context.Context, c ownership.Cliente) error
}

// Reports reads items and batches with their results. batches.Reader documents the methods.
type Reports interface {
	Items(ctx context.Context, c ownership.Cliente, f batches.Filter, after string, limit int) (items []batches.Item, next string, err error)
	Describe(ctx context.Context, c ownership.Cliente, item account.OutboxItem) (batches.Item, error)
	MayExpire(ctx context.Context, c ownership.Cliente, item *account.OutboxItem) (bool, error)
	Conditions(ctx context.Context, c ownership.Cliente, s account.Snapshot) (*account.OutboxConditions, error)
	Standings(ctx context.Context, c ownership.Cliente, people []address.Chat) ([]batches.Standing, error)
	EndOf(ctx context.Context, c ownership.Cliente, d batches.Draft) (time.Time, error)
	Summary(ctx context.Context, c ownership.Cliente, tag string, since time.Time) (batches.Summary, error)
	Summaries(ctx context.Context, c ownership.Cliente, cursor string, limit int) (list []batches.Summary, next string, err error)
}

// AddressStore holds the pairs of phone numbers and LIDs that accounts know.
type AddressStore interface {
	// Addresses returns a chat with the addresses that the account knows.
	Addresses(ctx context.Context, c ownership.Cliente, jids address.Chat) (address.Chat, error)
	// MayBeHidden reports whether one of the account's chats with a hidden number may be with one of these people.
	MayBeHidden(ctx context.Context, c ownership.Cliente, people []address.Chat) (bool, error)
}

// Stores are the parts of the store that this package uses. All fields are nil while the node is starting.
type Stores struct {
	Outbox    Store
	Reports   Reports
	Addresses AddressStore
	OptOuts   api.OptOutStore
	Settings  api.SettingsStore
}

// Config holds what the routes need besides the api.Handler.
type Config struct {
	Stores    func() Stores
	FileGuard netguard.Guard // addresses that the URL of a file may have
	// Snapshot returns the state of an account's session, or the zero value if the account has no owner.
	Snapshot func(ctx context.Context, c ownership.Cliente) (account.Snapshot, error)
}

// maxUploads limits the requests whose uploaded files are inspected and stored concurrently, because each holds its files in memory.
// One tenant gets four of these slots.
const maxUploads = 6

type handler struct {
	Config
	api     *api.Handler
	uploads *fair.Pool
	exports *rest.Exporter
}

// Routes returns the rows of the route table for the outbox.
func Routes(base *api.Handler, cfg Config) []call.Action {
	h := &handler{Config: cfg, api: base, uploads: fair.NewPool(maxUploads), exports: rest.NewExporter(base.Log)}
	return []call.Action{
		{Name: "outbox-add", Route: "POST /outbox", Scope: keys.Send,
			Flags: call.HasBody | call.Slow | call.Idempotent | call.AcceptsFile | call.AcceptsAlbum | call.Replays | call.TakesCountry,
			Query: "default_country", Local: h.withStores(h.accept)},
		{Name: "outbox-check", Route: "POST /outbox/check", Scope: keys.Read, Flags: call.HasBody | call.Expensive | call.Slow | call.Repeatable,
			Local: h.withStores(h.checkNumbers)},
		{Name: "outbox", Route: "GET /outbox", Scope: keys.Read, Flags: call.Expensive | call.Slow | call.TakesCountry,
			Query: "limit cursor state tag to default_country since result error format separator", Local: h.withStores(h.list)},
		{Name: "outbox", Route: "GET /outbox/{id}", Scope: keys.Read, Local: h.withStores(h.show)},
		{Name: "outbox-cancel", Route: "DELETE /outbox/{id}", Scope: keys.Send, Flags: call.Audited | call.Repeatable,
			Local: h.withStores(h.cancel)},
		{Name: "outbox-cancel", Route: "DELETE /outbox", Scope: keys.Send,
			Flags: call.Slow | call.Sweeping | call.TakesCountry | call.Audited | call.Repeatable,
			Query: "tag to default_country", Local: h.withStores(h.cancelAll), Number: 98, Owner: identifyRecipient},

		{Name: "batches", Route: "GET /batches", Scope: keys.Read, Flags: call.Expensive | call.Slow, Query: "limit cursor",
			Local: h.withStores(h.listBatches)},
		{Name: "batches", Route: "GET /batches/{tag...}", Scope: keys.Read, Flags: call.Expensive | call.Slow | call.TextInPath,
			Query: "since", Local: h.withStores(h.showBatch)},
		{Name: "batch-change", Route: "PATCH /batches/{tag...}", Scope: keys.Send,
			Flags: call.Expensive | call.Slow | call.TextInPath | call.HasBody | call.Audited | call.Repeatable,
			Local: h.withStores(h.changeBatch)},
	}
}

// withStores returns a handler that calls serve, or responds with 503 while the node is starting.
func (h *handler) withStores(
	serve func(context.Context, *call.Request, Stores) call.Response,
) func(context.Context, *call.Request) call.Response {
	return func(ctx context.Context, req *call.Request) call.Response {
		stores := h.Stores()
		if stores.Outbox == nil {
			return h.reject(req, rest.ErrStarting)
		}
		return serve(ctx, req, stores)
	}
}

// reject returns the response to an error after which nothing has changed.
func (h *handler) reject(req *call.Request, err error) call.Response {
	switch {
	case errors.Is(err, account.ErrStorageFull):
		return api.RejectError(req, err)
	case errors.Is(err, account.ErrDeleted):
		err = account.ErrNoAccount
	case errors.Is(err, account.ErrValueRejected):
		err = rest.InvalidError("The request contains a value that the database can't store")
	}
	return rest.RejectError(h.api.Log, req, err)
}

// rejectWrite returns the response to a failed write. One that may have been committed is not a 503, which promises that nothing was done.
// advice tells the caller how to learn its outcome.
func (h *handler) rejectWrite(req *call.Request, err error, advice string) call.Response {
	if !errors.Is(err, ownership.ErrUnknownOutcome) {
		return h.reject(req, err)
	}
	h.api.Log.Warn("a change to the outbox has an unknown outcome", "cliente", req.Cliente, "err", err, "request_id", req.RequestID)
	return req.Reject(codes.OutcomeUnknown, "The database did not confirm the change, so the outcome is unknown; "+advice)
}
