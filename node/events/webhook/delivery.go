package webhook

import (
	"time"

	"session-manager/node/account"
)

// delivery is an account.Delivery with what only the account's current owner knows.
type delivery struct {
	account.Delivery
	added time.Time // when this node created or loaded it
	due   time.Time // when it is sent, unless its chat or its lane has to wait
	index int       // position in deliveryLane.ready; -1: not there

	burst *openBurst              // nil unless messages may join it
	last  *account.WebhookAttempt // its last call; nil if this node has made none

	// The retry policy keeps the fields below.
	notBefore    time.Time // from the last Retry-After, or the end of a burst's quiet time
	blamed       time.Time // when the endpoint showed that this delivery is at fault, by accepting another event; zero: it hasn't
	misses       int       // consecutive calls that found the receiver unavailable
	badGateway   bool      // a call has got a 502
	retriedEarly bool      // it was already retried ahead of its schedule
}

// newDelivery returns a delivery of one event, which is due now.
func (l *lane) newDelivery(e *account.Event, chat int64) *delivery {
	now := time.Now()
	return &delivery{added: now, due: now, index: -1, Delivery: account.Delivery{
		Webhook: l.webhook, Cliente: int64(l.queue.hold.Cliente()), Events: []int64{e.Sequence}, Event: e.Name, EventID: e.ID, Chat: chat,
		State: account.DeliveryWaiting,
	}}
}

// firstFailure returns the time of the delivery's first known failure.
func (d *delivery) firstFailure() time.Time {
	if d.Attempts > 0 {
		return d.FirstAttempt
	}
	return d.added
}

// stored returns the delivery as the account's next owner has to see it.
func (d *delivery) stored() *account.Delivery {
	s := d.Delivery
	switch s.State {
	case account.DeliveryCollecting: // it is sent without another write, so the next owner must not add to it
		s.State = account.DeliveryWaiting
	case account.DeliveryDead: // a redrive starts a new schedule
		s.Attempts = 0
		s.FirstAttempt = time.Time{}
	}
	return &s
}

// before implements heapItem. Deliveries are ordered by due time, then by sequence.
func (d *delivery) before(o *delivery) bool {
	return d.due.Before(o.due) || d.due.Equal(o.due) && d.Sequence() < o.Sequence()
}

func (d *delivery) setIndex(i int) { d.index = i }
