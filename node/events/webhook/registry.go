package webhook

import (
	"context"
	"log/slog"
	"time"

	"github.com/oklog/ulid/v2"
	"golang.org/x/time/rate"

	"session-manager/node/account"
	"session-manager/node/lib/lograte"
	"session-manager/node/lib/tick"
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
)

// Notifier reports changes to webhooks made by any node. It is this node's view of etcd.
type Notifier interface {
	NotifiedVersion(topic string) string // the topic's current version; a new version signals a change
	Changed() <-chan struct{}            // closed at the next change of any topic
	Synced() bool                        // whether etcd is reachable
}

// topic is the Notifier topic for webhooks.
const topic = "webhooks"

// Registry keeps every node's copy of the webhooks current. All changes to webhooks go through it.
type Registry struct {
	poll     time.Duration // pollInterval, except in tests
	store    Store
	notifier Notifier
	publish  func(ctx context.Context, topic, version string) error // sets a topic's version for all nodes
	log      *slog.Logger
	throttle lograte.Limiter
	changed  chan struct{} // capacity 1: signals a local change that must be published
}

// NewRegistry returns a Registry. publish sets a topic's version, which every node then sees through its Notifier.
func NewRegistry(
	store Store, notifier Notifier, publish func(ctx context.Context, topic, version string) error, log *slog.Logger,
) *Registry {
	return &Registry{poll: pollInterval, store: store, notifier: notifier, publish: publish, log: log, changed: make(chan struct{}, 1)}
}

// Put stores a new webhook.
func (r *Registry) Put(ctx context.Context, w account.Webhook, from account.StartPoint) error {
	defer notify(r.changed) // even after an error, because the webhook may have been stored
	return r.store.PutWebhook(ctx, w, from)
}

// Change applies change to a stored webhook and returns the result. After a pause, or with a new URL, the webhook doesn't count as failing
// until it has been tried.
func (r *Registry) Change(ctx context.Context, id string, change func(*account.Webhook) error) (account.Webhook, error) {
	defer notify(r.changed)
	return r.store.ChangeWebhook(ctx, id, func(w *account.Webhook) error {
		old := hook{Webhook: *w}
		err := change(w)
		if now := (&hook{Webhook: *w}); now.active() && !old.active() || now.URL != old.URL {
			w.FailingSince, w.LastError = time.Time{}, ""
		}
		return err
	})
}

// Delete deletes a webhook.
func (r *Registry) Delete(ctx context.Context, id string) error {
	defer notify(r.changed)
	return r.store.DeleteWebhook(ctx, id)
}

// Invalidate tells the registry that webhooks were deleted directly in the store, along with their account.
func (r *Registry) Invalidate() { notify(r.changed) }

// watch calls update with all webhooks after each change, until ctx ends.
func (r *Registry) watch(ctx context.Context, update func([]account.Webhook)) {
	var version string
	var lastRead time.Time // zero: a read is due
	published, reads := true, rate.NewLimiter(rate.Every(readInterval), readBurst)
	for ctx.Err() == nil {
		changed := r.notifier.Changed()
		if r.notifier.NotifiedVersion(topic) != version || !r.notifier.Synced() || time.Since(lastRead) > refreshInterval {
			sleep(ctx, reads.Reserve().Delay())
			now := r.notifier.NotifiedVersion(topic)
			webhooks, err := r.store.Webhooks(ctx)
			if err == nil {
				version, lastRead = now, time.Now()
				update(webhooks)
			} else if ctx.Err() == nil {
				r.throttle.Log(r.log, slog.LevelWarn, "loading webhooks failed; keeping the previous set and retrying", err)
			}
		}
		if !published && r.notifier.Synced() { // without etcd the attempt would only delay the next read
			err := r.publish(ctx, topic, ulid.Make().String())
			if published = err == nil; err != nil && ctx.Err() == nil {
				r.throttle.Log(r.log, slog.LevelWarn,
					"notifying other nodes of a webhook change failed; retrying", err)
			}
		}
		timer := time.NewTimer(tick.Second().Within(r.poll))
		select {
		case <-changed:
		case <-timer.C:
		case <-r.changed:
			published, lastRead = false, time.Time{}
		case <-ctx.Done():
		}
		timer.Stop()
	}
}
