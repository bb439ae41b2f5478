package webhook

import (
	"cmp"
	"context"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// An account's owner keeps this many calls for each webhook. Failures are kept apart, so that a busy webhook's successes don't push out the
// one event that its receiver can't handle.
const (
	maxSuccesses = 10
	maxFailures  = 50
)

// recentAttempts holds the last calls to one webhook for one account, oldest first.
type recentAttempts struct {
	successes []*account.WebhookAttempt
	failures  []*account.WebhookAttempt
}

// recordAttempt remembers a call. The caller must hold Dispatcher.mu.
func (q *AccountQueue) recordAttempt(webhook string, a *account.WebhookAttempt) {
	recent := q.attempts[webhook]
	if a.Reason == "" {
		recent.successes = appendLimited(recent.successes, a, maxSuccesses)
	} else {
		recent.failures = appendLimited(recent.failures, a, maxFailures)
	}

	if q.attempts == nil {
		q.attempts = make(map[string]recentAttempts)
	}
	q.attempts[webhook] = recent
}

func appendLimited(list []*account.WebhookAttempt, a *account.WebhookAttempt, limit int) []*account.WebhookAttempt {
	if len(list) == limit {
		list = slices.Delete(list, 0, 1)
	}
	return append(list, a)
}

// ForgetAttempts forgets the account's calls. A response may quote an event, so they must not outlast the erasure of a person.
func (q *AccountQueue) ForgetAttempts() {
	q.dispatcher.mu.Lock()
	defer q.dispatcher.mu.Unlock()

	q.attempts = nil
	q.erasedAt = time.Now()
	for _, l := range q.lanes {
		switch content := l.content.(type) {
		case *logLane:
			content.head.last = nil
		case *deliveryLane:
			for _, d := range content.all {
				d.last = nil
			}
		}
	}
}

// Attempts returns the recent calls to a webhook for account c, and the last call of each event that is being retried, latest first. Only
// the account's owner knows more than the store does. The webhook must be that account's, or one for all accounts if mayBeGlobal is set.
func (s *Service) Attempts(ctx context.Context, c ownership.Cliente, id string, mayBeGlobal bool) ([]account.WebhookAttempt, error) {
	w, err := s.find(ctx, allAccounts, id)
	if err == nil && !(mayBeGlobal && w.Cliente == 0) {
		err = checkOwner(c, &w)
	}
	if err != nil {
		return nil, err
	}

	stored, err := s.Dispatcher.deliveries.Pending(ctx, c, id, 0, maxLoaded)
	if err != nil {
		return nil, err
	}

	list := s.Dispatcher.listAttempts(c, id, stored)
	slices.SortFunc(list, func(a, b account.WebhookAttempt) int {
		return cmp.Or(b.At.Compare(a.At), slices.Compare(b.Events, a.Events))
	})
	return list, nil
}

func (d *Dispatcher) listAttempts(c ownership.Cliente, webhook string, stored []account.Delivery) (list []account.WebhookAttempt) {
	d.mu.Lock()
	defer d.mu.Unlock()

	q := new(AccountQueue)
	for candidate := range d.queues {
		if candidate.hold.Cliente() == c && !candidate.closing {
			q = candidate
		}
	}

	nextTries := q.nextTries(webhook, stored)
	for a, next := range nextTries {
		retried := *a
		retried.Retrying = true
		retried.NextTry = next
		list = append(list, retried)
	}

	for _, a := range slices.Concat(q.attempts[webhook].failures, q.attempts[webhook].successes) {
		if _, listed := nextTries[a]; !listed {
			list = append(list, *a)
		}
	}
	return list
}

// nextTries maps the last call of each event that is being retried to the time of the next one, which is zero if it isn't known.
func (q *AccountQueue) nextTries(webhook string, stored []account.Delivery) map[*account.WebhookAttempt]time.Time {
	next := make(map[*account.WebhookAttempt]time.Time)
	if l := q.logLane(webhook); l != nil && l.head.last != nil {
		next[l.head.last] = l.notBefore(l.due)
	}

	var loaded map[int64]*delivery
	l := q.deliveryLane(webhook)
	if l != nil {
		loaded = l.all
	}
	for _, d := range loaded {
		if d.last != nil {
			next[d.last] = l.notBefore(d.due)
		}
	}

	// The others are listed only if the store has them, because the lane learns of an erasure only when a delivery is due.
	for _, d := range stored {
		current := cmp.Or(q.deliveries[deliveryKey{webhook, d.Sequence()}], &d)
		switch inLane := loaded[d.Sequence()]; {
		case current.Tries == 0 || !current.State.IsPending():
		case inLane == nil:
			next[q.lastAttempt(current)] = time.Time{}
		case inLane.last == nil:
			next[q.lastAttempt(current)] = l.notBefore(inLane.due)
		}
	}
	return next
}

// notBefore returns when the lane makes a call that is due at the given time.
func (l *lane) notBefore(due time.Time) time.Time {
	return later(later(due, time.Now()), later(l.pausedUntil(), l.endpoint.pausedUntil()))
}

// lastAttempt returns the last failed call of a delivery that was read from the store.
func (q *AccountQueue) lastAttempt(d *account.Delivery) *account.WebhookAttempt {
	for _, a := range slices.Backward(q.attempts[d.Webhook].failures) {
		if a.EventID == d.EventID {
			return a
		}
	}
	return &account.WebhookAttempt{
		Event: d.Event, EventID: d.EventID, Events: d.Events, Try: d.Tries, At: d.At, Status: d.Status, Reason: d.Reason,
	}
}
