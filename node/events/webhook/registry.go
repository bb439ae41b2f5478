package webhook

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/oklog/ulid/v2"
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
	// maxReadAccounts is how many accounts' webhooks one query reads.
	maxReadAccounts = 500
	// maxNamedAccounts is how many accounts a notification may name. One that names none applies to all.
	maxNamedAccounts = 500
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
	followed() []ownership.Cliente
	follows(c ownership.Cliente) bool
	// setWebhooks replaces the webhooks of the given accounts.
	setWebhooks(accounts []ownership.Cliente, webhooks []account.Webhook)
}

// accountSet is a set of accounts.
type accountSet map[ownership.Cliente]struct{}

// Registry keeps every node's copy of its accounts' webhooks current. All changes to webhooks go through it.
//
// A notification names the accounts whose webhooks have changed, so that only their owners read the store. Its version is a unique ID
// followed by these accounts, separated by spaces. Nodes of earlier releases publish only an ID, and treat any version as opaque.
type Registry struct {
	poll     time.Duration // pollInterval, except in tests
	store    Store
	notifier Notifier
	publish  func(ctx context.Context, topic, version string) error // sets a topic's version for all nodes
	log      *slog.Logger
	throttle lograte.Limiter
	wake     chan struct{} // capacity 1: signals that stale has grown

	mu          sync.Mutex // guards the fields below
	stale       accountSet // accounts whose webhooks must be read if this node follows them
	unpublished accountSet // accounts with changes that the other nodes don't know about
}

// NewRegistry returns a Registry. publish sets a topic's version, which every node then sees through its Notifier.
func NewRegistry(
	store Store, notifier Notifier, publish func(ctx context.Context, topic, version string) error, log *slog.Logger,
) *Registry {
	return &Registry{
		poll: pollInterval, store: store, notifier: notifier, publish: publish, log: log, wake: make(chan struct{}, 1),
		stale: make(accountSet), unpublished: make(accountSet),
	}
}

// Put stores a new webhook.
func (r *Registry) Put(ctx context.Context, w account.Webhook, from account.StartPoint) error {
	defer r.Invalidate(ownership.Cliente(w.Cliente)) // even after an error, because the webhook may have been stored
	return r.store.PutWebhook(ctx, w, from)
}

// Change applies change to a stored webhook and returns the result. After a pause, or with a new URL, the webhook doesn't count as failing
// until it has been tried.
func (r *Registry) Change(ctx context.Context, id string, change func(*account.Webhook) error) (account.Webhook, error) {
	var changed []ownership.Cliente
	defer func() { r.Invalidate(changed...) }()
	return r.store.ChangeWebhook(ctx, id, func(w *account.Webhook) error {
		changed = append(changed, ownership.Cliente(w.Cliente))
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
	defer r.Invalidate(ownership.Cliente(w.Cliente))
	return r.store.DeleteWebhook(ctx, w.ID)
}

// Invalidate tells all nodes that the stored webhooks of the accounts have changed, for example because an account was deleted.
func (r *Registry) Invalidate(accounts ...ownership.Cliente) {
	r.add(r.unpublished, accounts...)
	r.load(accounts...)
}

// load has watch read the webhooks of the accounts.
func (r *Registry) load(accounts ...ownership.Cliente) {
	r.add(r.stale, accounts...)
	notify(r.wake)
}

// add adds accounts to one of the registry's sets.
func (r *Registry) add(set accountSet, accounts ...ownership.Cliente) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, c := range accounts {
		set[c] = struct{}{}
	}
}

// take empties one of the registry's sets and returns its accounts.
func (r *Registry) take(set accountSet) []ownership.Cliente {
	r.mu.Lock()
	defer r.mu.Unlock()
	defer clear(set)
	return slices.Sorted(maps.Keys(set))
}

// hasWork reports whether there is something to read or to publish.
func (r *Registry) hasWork() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return len(r.stale)+len(r.unpublished) > 0
}

// watch keeps the webhooks of f current, until ctx ends.
func (r *Registry) watch(ctx context.Context, f follower) {
	var seen string // the last version whose accounts were marked as stale
	var lastRefresh time.Time
	limiter := rate.NewLimiter(rate.Every(readInterval), readBurst)
	for ctx.Err() == nil {
		changed, versions := r.notifier.Changed(), r.notifier.NotifiedVersions(topic)
		accounts, complete := changedSince(versions, seen)
		if len(versions) > 0 {
			seen = versions[len(versions)-1]
		}
		if !complete || !r.notifier.Synced() || time.Since(lastRefresh) > refreshInterval {
			accounts, lastRefresh = f.followed(), time.Now()
		}
		r.add(r.stale, slices.DeleteFunc(accounts, func(c ownership.Cliente) bool { return !f.follows(c) })...)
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

// readStale reads the webhooks of the stale accounts that f follows. Accounts that can't be read stay stale.
func (r *Registry) readStale(ctx context.Context, f follower) {
	stale := slices.DeleteFunc(r.take(r.stale), func(c ownership.Cliente) bool { return !f.follows(c) })
	for len(stale) > 0 {
		accounts := stale[:min(len(stale), maxReadAccounts)]
		webhooks, err := r.store.Webhooks(ctx, accounts)
		if err != nil {
			if r.add(r.stale, stale...); ctx.Err() == nil {
				r.throttle.Log(r.log, slog.LevelWarn, "loading webhooks failed; keeping the previous set and retrying", err)
			}
			return
		}
		f.setWebhooks(accounts, webhooks)
		stale = stale[len(accounts):]
	}
}

// publishChanges notifies all nodes of the changes that were made through this one.
func (r *Registry) publishChanges(ctx context.Context) {
	if !r.notifier.Synced() { // without etcd the attempt would only delay the next read
		return
	}
	accounts := r.take(r.unpublished)
	if len(accounts) == 0 {
		return
	}
	words := []string{ulid.Make().String()}
	if len(accounts) <= maxNamedAccounts {
		for _, c := range accounts {
			words = append(words, c.String())
		}
	}
	if err := r.publish(ctx, topic, strings.Join(words, " ")); err != nil {
		if r.add(r.unpublished, accounts...); ctx.Err() == nil {
			r.throttle.Log(r.log, slog.LevelWarn, "notifying other nodes of a webhook change failed; retrying", err)
		}
	}
}

// changedSince returns the accounts that the versions after seen name. complete is false if any account may have changed, because
// versions were missed or one names no accounts.
func changedSince(versions []string, seen string) (accounts []ownership.Cliente, complete bool) {
	last := slices.Index(versions, seen)
	if last < 0 {
		return nil, len(versions) == 0
	}
	for _, version := range versions[last+1:] {
		_, named, _ := strings.Cut(version, " ")
		for word := range strings.SplitSeq(named, " ") {
			c, err := strconv.ParseUint(word, 10, 63)
			if err != nil {
				return nil, false
			}
			accounts = append(accounts, ownership.Cliente(c))
		}
	}
	return accounts, true
}
