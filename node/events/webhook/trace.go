package webhook

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// TraceStore finds the deliveries of given events.
type TraceStore interface {
	// DeliveriesOf returns the stored deliveries that contain an event.
	DeliveriesOf(ctx context.Context, c ownership.Cliente, webhooks []string, sequence int64) ([]account.Delivery, error)
	// FailuresAt returns the deliveries that begin with one of the events, and are being retried or dead, latest first.
	FailuresAt(ctx context.Context, c ownership.Cliente, webhooks []string, sequences []int64) ([]account.Delivery, error)
	// StoredAt returns when an event was stored, or the zero time if it is gone.
	StoredAt(ctx context.Context, c ownership.Cliente, sequence int64) (time.Time, error)
	// NumberOf returns the Number of a webhook's delivery of an event, or 0 if none is stored.
	NumberOf(ctx context.Context, webhook, eventID string) (int64, error)
}

// Trace says what has become of events at one webhook. Unless the delivery is stored, it has only Events and State.
type Trace struct {
	To *account.Webhook
	account.Delivery
	ExcludedBy string // the webhook's setting that skips the event, if any
}

// The states that only a Trace has.
const (
	traceExcluded account.DeliveryState = "excluded" // by the webhook's current settings
	traceUnknown  account.DeliveryState = "unknown"  // the event is older than the webhook, which may have replayed it
)

// Trace returns an event's state at each of its account's webhooks and, if withGlobal is set, at those for all accounts.
func (s *Service) Trace(ctx context.Context, c ownership.Cliente, withGlobal bool, e account.Event) ([]Trace, error) {
	webhooks, ids, err := s.receivers(ctx, c, withGlobal)
	if err != nil || len(ids) == 0 {
		return nil, err
	}

	// In any other order, an event that fails or expires between the reads would seem done.
	cursors, err := s.Dispatcher.deliveries.Cursors(ctx, []ownership.Cliente{c})
	if err != nil {
		return nil, err
	}
	stored, err := s.TraceStore.DeliveriesOf(ctx, c, ids, e.Sequence)
	if err != nil {
		return nil, err
	}
	if e.StoredAt, err = s.TraceStore.StoredAt(ctx, c, e.Sequence); err != nil {
		return nil, err
	}

	traces := make([]Trace, len(ids))
	for i, id := range ids {
		traces[i] = Trace{To: webhooks[id], Delivery: deliveryAt(webhooks[id], &e, cursors[c], stored)}
		if traces[i].State == traceExcluded {
			traces[i].ExcludedBy = excludedBy(webhooks[id], &e)
		}
	}
	return traces, nil
}

func excludedBy(w *account.Webhook, e *account.Event) string {
	if !w.Reads(e.Name) {
		return "events"
	}
	return cmp.Or(newHook(*w, nil, 0).exclusion(e), "format")
}

// deliveryAt returns an event's stored delivery to a webhook, or derives its state. Successes aren't stored, and neither are earlier
// settings, so an event that is done may also have been skipped.
func deliveryAt(w *account.Webhook, e *account.Event, cursors []account.Cursor, stored []account.Delivery) account.Delivery {
	if i := slices.IndexFunc(stored, func(d account.Delivery) bool { return d.Webhook == w.ID }); i >= 0 {
		return stored[i]
	}

	d := account.Delivery{Events: []int64{e.Sequence}, State: account.DeliveryDone}
	switch {
	case w.Damaged:
		d.State = traceUnknown
	case !newHook(*w, nil, 0).wants(e):
		d.State = traceExcluded
	case !slices.ContainsFunc(cursors, func(c account.Cursor) bool { return c.Webhook == w.ID && c.Sequence >= e.Sequence }):
		d.State = account.DeliveryWaiting
	case e.StoredAt.Before(w.CreatedAt):
		d.State = traceUnknown
	}
	return d
}

// Failures is like Trace for many events, but returns only the deliveries that are being retried or dead, latest first.
func (s *Service) Failures(ctx context.Context, c ownership.Cliente, withGlobal bool, sequences []int64) ([]Trace, error) {
	webhooks, ids, err := s.receivers(ctx, c, withGlobal)
	if err != nil || len(ids) == 0 || len(sequences) == 0 {
		return nil, err
	}

	failed, err := s.TraceStore.FailuresAt(ctx, c, ids, sequences)
	traces := make([]Trace, len(failed))
	for i, d := range failed {
		traces[i] = Trace{To: webhooks[d.Webhook], Delivery: d}
	}
	return traces, err
}

// receivers returns the webhooks that get an account's events by ID, and their IDs in order.
func (s *Service) receivers(ctx context.Context, c ownership.Cliente, withGlobal bool) (map[string]*account.Webhook, []string, error) {
	accounts := []ownership.Cliente{c}
	if withGlobal {
		accounts = append(accounts, allAccounts)
	}

	list, err := s.Registry.store.Webhooks(ctx, accounts, nil)
	byID := make(map[string]*account.Webhook, len(list))
	for _, w := range list {
		byID[w.ID] = &w
	}
	return byID, slices.Sorted(maps.Keys(byID)), err
}
