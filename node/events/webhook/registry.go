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
	// A change takes effect at once, unless quickReads reads have just been made. Further ones are readInterval apart, so that creating a
	// thousand webhooks doesn't cause a thousand reads.
	quickReads   = 8
	readInterval = 200 * time.Millisecond
)

// Board notifies nodes of changed webhooks. It is this node's view of etcd.
type Board interface {
	Told(what string) string  // the topic's current mark; a new mark signals a change
	Changed() <-chan struct{} // closed at the next change of any topic
	Synced() bool             // whether etcd is reachable
}

// topic identifies webhooks on the board.
const topic = "webhooks"

// Registry keeps every node's copy of the webhooks current. All changes to webhooks go through it.
type Registry struct {
	records  Records
	board    Board
	publish  func(ctx context.Context, what, mark string) error // sets a topic's mark on the board
	log      *slog.Logger
	throttle lograte.Lines
	changed  chan struct{} // capacity 1: signals a local change that must be published
}

// NewRegistry returns a registry. publish sets a topic's mark on the board, which every node sees.
func NewRegistry(records Records, board Board, publish func(ctx context.Context, what, mark string) error, log *slog.Logger) *Registry {
	return &Registry{records: records, board: board, publish: publish, log: log, changed: make(chan struct{}, 1)}
}

// Put stores a new webhook.
func (r *Registry) Put(ctx context.Context, w account.Webhook, from account.From) error {
	defer notify(r.changed) // even after an error, because the webhook may have been stored
	return r.records.PutWebhook(ctx, w, from)
}

// Change applies change to a stored webhook and returns the result. After a pause, or with a new URL, the webhook doesn't count as failing
// until it has been tried.
func (r *Registry) Change(ctx context.Context, id string, change func(*account.Webhook) error) (account.Webhook, error) {
	defer notify(r.changed)
	return r.records.ChangeWebhook(ctx, id, func(w *account.Webhook) error {
		was := hook{Webhook: *w}
		err := change(w)
		if now := (&hook{Webhook: *w}); now.active() && !was.active() || now.URL != was.URL {
			w.FailingSince, w.LastAnswer = time.Time{}, ""
		}
		return err
	})
}

// Delete deletes a webhook.
func (r *Registry) Delete(ctx context.Context, id string) error {
	defer notify(r.changed)
	return r.records.DeleteWebhook(ctx, id)
}

// Gone reports that webhooks were deleted along with their account, bypassing the registry.
func (r *Registry) Gone() { notify(r.changed) }

// follow calls update with all webhooks after each change, until ctx ends.
func (r *Registry) follow(ctx context.Context, update func([]account.Webhook)) {
	var mark string
	var read time.Time // zero: a read is due
	isPublished, reads := true, rate.NewLimiter(rate.Every(readInterval), quickReads)
	for ctx.Err() == nil {
		changed := r.board.Changed()
		if r.board.Told(topic) != mark || !r.board.Synced() || time.Since(read) > refreshInterval {
			pause(ctx, reads.Reserve().Delay())
			now := r.board.Told(topic)
			webhooks, err := r.records.Webhooks(ctx)
			if err == nil {
				mark, read = now, time.Now()
				update(webhooks)
			} else if ctx.Err() == nil {
				r.throttle.Log(r.log, slog.LevelWarn, "webhooks were not read, those known before stay: trying again", err)
			}
		}
		if !isPublished && r.board.Synced() { // without etcd the attempt would only delay the next read
			err := r.publish(ctx, topic, ulid.Make().String())
			if isPublished = err == nil; err != nil && ctx.Err() == nil {
				r.throttle.Log(r.log, slog.LevelWarn,
					"other nodes were not told of a change of webhooks, trying again: they read the store meanwhile", err)
			}
		}
		timer := time.NewTimer(tick.Second().Within(pollInterval))
		select {
		case <-changed:
		case <-timer.C:
		case <-r.changed:
			isPublished, read = false, time.Time{}
		case <-ctx.Done():
		}
		timer.Stop()
	}
}
