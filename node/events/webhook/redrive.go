package webhook

import (
	"context"
	"errors"
	"log/slog"
	"sync"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

const (
	// redriveWait is how long a caller waits for a redrive. API responses are due within 4.2 s.
	redriveWait = 3 * time.Second
	// maxRedriveFailures is how many consecutive batches may fail before the rest is left to the next call.
	maxRedriveFailures = 30
	// redriveNotifyBatches is the number of batches between notifications of the owners. Each one makes them
	// reload the webhook.
	redriveNotifyBatches = 20
)

// redrive queues the dead letters of a webhook again, in batches. It may continue after its caller has
// returned.
type redrive struct {
	*Service
	cliente ownership.Cliente
	webhook string
	done    chan struct{}

	// The fields below are used only by run. Dead letters are identified by their Number.
	after, upTo int64 // the last one queued so far, and the last one to queue; 0: unknown
	unnotified  int   // batches since the last notification of the owners

	mu  sync.Mutex // guards the fields below
	n   int        // dead letters queued so far
	err error      // error of the last batch
}

// Redrive schedules the dead letters of a webhook for redelivery by the owners of their accounts. It returns how many
// were queued within redriveWait. If there are more, this node continues in the background. If the node dies, the next
// call queues the rest. If eventID isn't empty, only that event is queued.
func (s *Service) Redrive(ctx context.Context, c ownership.Cliente, id, eventID string) (int, error) {
	if w, err := s.find(ctx, c, id); err != nil {
		return 0, err
	} else if w.Damaged {
		return 0, account.ErrDamagedWebhook
	}
	r := &redrive{Service: s, cliente: c, webhook: id, done: make(chan struct{})}
	if eventID != "" {
		number, err := s.TraceStore.NumberOf(ctx, id, eventID)
		if err != nil || number == 0 {
			return 0, err
		}
		r.after = number - 1
		r.upTo = number
	}

	if !s.Dispatcher.spawn(r.run) {
		return 0, context.Canceled
	}
	wait := time.NewTimer(redriveWait)
	defer wait.Stop()
	select {
	case <-r.done:
	case <-wait.C:
	case <-ctx.Done():
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.n > 0 {
		return r.n, nil
	}
	select {
	case <-r.done:
		return 0, r.err
	default:
		return 0, context.DeadlineExceeded
	}
}

// run queues all dead letters that the webhook has at the start, and notifies the owners. If the first batch fails, it
// gives up, and the caller gets the error.
func (r *redrive) run(ctx context.Context) {
	defer close(r.done)
	for failures := 0; failures < maxRedriveFailures; {
		complete, err := r.queueBatch(ctx)
		r.mu.Lock()
		r.err = err
		noProgress := r.n == 0
		r.mu.Unlock()
		if complete {
			return
		}
		if err == nil {
			failures = 0
			continue
		}
		if failures++; noProgress || ctx.Err() != nil {
			return
		}
		r.Dispatcher.throttle.Log(r.Dispatcher.log, slog.LevelWarn, "redriving dead letters failed; retrying", err, "webhook", r.webhook)
		sleep(ctx, storeRetry)
	}
}

// queueBatch queues the next batch, and reports whether the redrive is complete.
func (r *redrive) queueBatch(ctx context.Context) (complete bool, err error) {
	if r.upTo == 0 { // exclude later dead letters, which may arrive faster than they are queued
		if r.upTo, err = r.DeadLetterStore.LastDeadLetter(ctx, r.webhook); err != nil || r.upTo == 0 {
			return err == nil, err
		}
	}
	n, last, err := r.DeadLetterStore.Redrive(ctx, r.webhook, int64(r.cliente), r.after, r.upTo)
	if err != nil {
		return false, err
	}
	if last > 0 { // even without a dead letter, because an earlier redrive may have ended before it notified the owners
		r.mu.Lock()
		r.n += n
		r.mu.Unlock()
		r.after = last
		r.unnotified++
	}
	if r.unnotified >= redriveNotifyBatches || last == 0 && r.unnotified > 0 {
		if err := r.notifyOwners(ctx); err != nil {
			return false, err
		}
		r.unnotified = 0
	}
	return last == 0, nil
}

// notifyOwners makes the owners of the webhook's accounts read the queued dead letters.
func (r *redrive) notifyOwners(ctx context.Context) error {
	_, err := r.Registry.Change(ctx, r.webhook, func(w *account.Webhook) error {
		w.RedrivenAt = time.Now().UTC().Truncate(time.Microsecond)
		return nil
	})
	if errors.Is(err, account.ErrNoWebhook) { // it was deleted meanwhile
		return nil
	}
	return err
}
