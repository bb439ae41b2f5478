package webhook

import "slices"

// Producer is the part of an account that produces some events only if a webhook subscribes to them.
type Producer interface {
	// SetSubscriptions is called with a function that reports whether one of the account's webhooks subscribes to an event. It must not
	// block, keep the function or call the Dispatcher.
	SetSubscriptions(subscribes func(event string) bool)
	// IsCatchingUp reports whether WhatsApp is still delivering what it queued while the account was offline. It must not block.
	IsCatchingUp() bool
}

// Inform makes the queue tell p about the account's subscriptions, now and whenever its webhooks change. Paused webhooks count, because
// they receive their events later.
func (q *AccountQueue) Inform(p Producer) {
	q.dispatcher.mu.Lock()
	defer q.dispatcher.mu.Unlock()
	q.producer = p
	q.informProducer()
}

// informProducer passes the current subscriptions to the queue's Producer, if it has one. The caller must hold Dispatcher.mu.
func (q *AccountQueue) informProducer() {
	if q.producer == nil || q.done {
		return
	}
	hooks := q.dispatcher.hooks.forAccount(q.hold.Cliente())
	q.producer.SetSubscriptions(func(event string) bool {
		return slices.ContainsFunc(hooks, func(h *hook) bool { return h.Enabled && h.Reads(event) })
	})
}
