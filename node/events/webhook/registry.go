package webhook

import (
	"context"
	"log/slog"
	"maps"
	"math/bits"
	"slices"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"session-manager/node/account"
	"session-manager/node/lib/lograte"
	"session-manager/node/lib/tick"
	"session-manager/node/ownership"
)

const (
	// pollInterval is how often a node checks for changes without a notification. While etcd is unreachable, it reads the store
	// this often.
	pollInterval = time.Second
	// refreshInterval is how often the store is read without a notified change: a node may crash between a change and its
	// notification.
	refreshInterval = 30 * time.Second
	// A change takes effect immediately, unless readBurst reads have just been made. Further reads are readInterval
	// apart, so that creating a thousand webhooks doesn't cause a thousand reads.
	readBurst    = 8
	readInterval = 200 * time.Millisecond
	// maxReadSelections is how many webhooks or accounts one query reads.
	maxReadSelections = 500
)

// Notifier reports changes to webhooks made by any node. It is this node's view of etcd.
type Notifier interface {
	NotifiedVersions(topic string) []string // the topic's latest versions, oldest first and without gaps; each signals a change
	Changed() <-chan struct{}               // closed at the next change of any topic
	Synced() bool                           // whether etcd is reachable
}

// topic is the Notifier topic for webhooks.
const topic = "webhooks"

// follower holds a copy of the webhooks of some accounts. Account 0 has the webhooks for all accounts.
type follower interface {
	followed() []selection // one for each account
	follows(c ownership.Cliente) bool
	// setWebhooks replaces the webhooks that the selections name.
	setWebhooks(selections []selection, webhooks []account.Webhook)
}

// Registry keeps every node's copy of its accounts' webhooks current. All changes to webhooks go through it. A notification names
// the webhooks that have changed, so that only the owners of their accounts read the store, and read nothing else.
type Registry struct {
	poll     time.Duration // pollInterval, except in tests
	store    Store
	notifier Notifier
	publish  func(ctx context.Context, topic, version string) error // sets a topic's version for all nodes
	log      *slog.Logger
	throttle lograte.Limiter
	failures int           // consecutive failed passes, each of which halves the next batch; used only by watch
	wake     chan struct{} // capacity 1: signals that stale has grown

	mu          sync.Mutex   // guards the fields below
	stale       selectionSet // what must be read, if this node follows its account
	unpublished selectionSet // changes that the other nodes don't know about
}

// NewRegistry returns a Registry. publish sets a topic's version, which every node then sees through its Notifier.
func NewRegistry(
	store Store, notifier Notifier, publish func(ctx context.Context, topic, version string) error, log *slog.Logger,
) *Registry {
	return &Registry{
		poll: pollInterval, store: store, notifier: notifier, publish: publish, log: log, wake: make(chan struct{}, 1),
		stale: make(selectionSet), unpublished: make(selectionSet),
	}
}

// Put stores a new webhook.
func (r *Registry) Put(ctx context.Context, w account.Webhook, from account.StartPoint) error {
	defer r.invalidate(selectionOf(&w)) // even after an error, because the webhook may have been stored
	return r.store.PutWebhook(ctx, w, from)
}

// Change applies change to a stored webhook and returns the result. After a pause, or with a new URL, the webhook doesn't count as failing
// until it has been tried.
func (r *Registry) Change(ctx context.Context, id string, change func(*account.Webhook) error) (account.Webhook, error) {
	var changed []selection
	defer func() { r.invalidate(changed...) }()
	return r.store.ChangeWebhook(ctx, id, func(w *account.Webhook) error {
		changed = append(changed, selectionOf(w))
		old := hook{Webhook: *w}
		err := change(w)
		if now := (&hook{Webhook: *w}); now.active() && !old.active() || now.URL != old.URL {
			w.FailingSince, w.LastError = time.Time{}, ""
		}
		return err
	})
}

// Delete deletes a webhook.
func (r *Registry) Delete(ctx context.Context, w account.Webhook) error {
	defer r.invalidate(selectionOf(&w))
	return r.store.DeleteWebhook(ctx, w.ID)
}

// Invalidate tells all nodes that webhooks were deleted directly in the store, along with their account.
func (r *Registry) Invalidate(c ownership.Cliente) { r.invalidate(selection{cliente: c}) }

// invalidate tells all nodes that the selections have changed.
func (r *Registry) invalidate(selections ...selection) {
	r.add(r.unpublished, selections...)
	r.load(selections...)
}

// load has watch read the selections.
func (r *Registry) load(selections ...selection) {
	r.add(r.stale, selections...)
	notify(r.wake)
}

// add adds selections to one of the registry's sets.
func (r *Registry) add(set selectionSet, selections ...selection) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, t := range selections {
		set[t] = struct{}{}
	}
}

// take empties one of the registry's sets and returns its selections.
func (r *Registry) take(set selectionSet) []selection {
	r.mu.Lock()
	defer r.mu.Unlock()
	defer clear(set)
	return slices.Collect(maps.Keys(set))
}

// hasWork reports whether there is something to read or to publish.
func (r *Registry) hasWork() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.stale)+len(r.unpublished) > 0
}

// watch keeps the webhooks of f current, until ctx ends.
func (r *Registry) watch(ctx context.Context, f follower) {
	var seen string // the last version whose selections were marked as stale
	var lastRefresh time.Time
	limiter := rate.NewLimiter(rate.Every(readInterval), readBurst)
	for ctx.Err() == nil {
		changed, versions := r.notifier.Changed(), r.notifier.NotifiedVersions(topic)
		selections, complete := changedSince(versions, seen)
		if len(versions) > 0 {
			seen = versions[len(versions)-1]
		}
		if !complete || !r.notifier.Synced() || time.Since(lastRefresh) > refreshInterval {
			selections, lastRefresh = f.followed(), time.Now()
		}
		r.add(r.stale, onlyFollowed(f, selections)...)
		if r.hasWork() {
			sleep(ctx, limiter.Reserve().Delay())
			r.readStale(ctx, f)
			r.publishChanges(ctx)
		}
		timer := time.NewTimer(tick.Second().Within(r.poll))
		select {
		case <-changed:
		case <-timer.C:
		case <-r.wake:
		case <-ctx.Done():
		}
		timer.Stop()
	}
}

// onlyFollowed removes the selections whose accounts f doesn't follow.
func onlyFollowed(f follower, selections []selection) []selection {
	return slices.DeleteFunc(selections, func(t selection) bool { return !f.follows(t.cliente) })
}

// readStale reads the stale selections that f follows. Those that can't be read stay stale. Batches shrink after a failure, because the
// webhooks of a few accounts may be too large to read in time, and must not keep the others from loading.
func (r *Registry) readStale(ctx context.Context, f follower) {
	stale := onlyFollowed(f, r.take(r.stale))
	for len(stale) > 0 {
		batch := stale[:min(len(stale), max(maxReadSelections>>r.failures, 1))]
		var accounts []ownership.Cliente
		var ids []string
		for _, t := range batch {
			if t.id == "" {
				accounts = append(accounts, t.cliente)
			} else {
				ids = append(ids, t.id)
			}
		}
		webhooks, err := r.store.Webhooks(ctx, accounts, ids)
		if err != nil {
			r.failures = min(r.failures+1, bits.Len(maxReadSelections))
			if r.add(r.stale, stale...); ctx.Err() == nil {
				r.throttle.Log(r.log, slog.LevelWarn, "loading webhooks failed; keeping the previous set and retrying", err)
			}
			return
		}
		f.setWebhooks(batch, webhooks)
		stale = stale[len(batch):]
	}
	r.failures = 0
}

// publishChanges notifies all nodes of the changes that were made through this one.
func (r *Registry) publishChanges(ctx context.Context) {
	if !r.notifier.Synced() { // without etcd the attempt would only delay the next read
		return
	}
	selections := r.take(r.unpublished)
	if len(selections) == 0 {
		return
	}
	if err := r.publish(ctx, topic, newVersion(selections)); err != nil {
		if r.add(r.unpublished, selections...); ctx.Err() == nil {
			r.throttle.Log(r.log, slog.LevelWarn, "notifying other nodes of a webhook change failed; retrying", err)
		}
	}
}
