package account

import "time"

// DeliveryState says what happens next to a Delivery. Package webhook describes the transitions.
type DeliveryState string

// The states of a delivery. The store has only Waiting, Retrying and Dead.
const (
	DeliveryCollecting DeliveryState = "collecting" // a burst that its sender's next messages join
	DeliveryWaiting    DeliveryState = "waiting"    // for its turn
	DeliverySending    DeliveryState = "sending"    // a call is in flight
	DeliveryRetrying   DeliveryState = "retrying"   // a call has failed, and the next one is scheduled
	DeliveryDone       DeliveryState = "done"       // accepted by the endpoint, or skipped
	DeliveryDead       DeliveryState = "dead"       // a dead letter, which only a redrive sends again
)

// IsPending reports whether a delivery in this state is still to be made.
func (s DeliveryState) IsPending() bool { return s != DeliveryDone && s != DeliveryDead }

// Delivery is an event, or a burst of messages, that a webhook's cursor has passed before its endpoint accepted it.
type Delivery struct {
	Webhook string
	Cliente int64
	Events  []int64 // sequence numbers; only a burst has several
	Event   string  // the name and ID of the event as the endpoint gets it
	EventID string
	Chat    int64 // a hash that is equal for deliveries that keep their order; 0: none
	State   DeliveryState
	Number  int64 // assigned by the store in increasing order

	Tries        int       // all failed calls
	Attempts     int       // the failed calls that the receiver may have processed
	FirstAttempt time.Time // when the first of those ended

	// The fields below describe the last failure.
	Status int // 0 if there was no response
	Reason string
	At     time.Time
}

// Sequence returns the sequence number of the first event, which identifies the delivery among those of its webhook and account.
func (d *Delivery) Sequence() int64 { return d.Events[0] }

// IsBurst reports whether the endpoint gets the events as one BurstEvent.
func (d *Delivery) IsBurst() bool { return d.Event == BurstEvent }

// WebhookAttempt is one call to a webhook's endpoint.
type WebhookAttempt struct {
	Event    string
	EventID  string
	Events   []int64 // as in Delivery; empty for a live event
	Try      int     // 1 for the event's first call
	At       time.Time
	Duration time.Duration // 0 if another node made the call
	Status   int           // 0 if there was no response
	Reason   string        // why the call failed; "" after a success
	Node     string        // the node that made the call; "" if it runs alone or isn't known
	Response ErrorResponse

	// Retrying is set in the last attempt of an event that will be sent again. NextTry is zero if it isn't known when.
	Retrying bool
	NextTry  time.Time
}

// ErrorResponse is the start of the body with which an endpoint has rejected a call.
type ErrorResponse struct {
	Text     string
	IsPublic bool // it came from a public address; any other response may reveal the nodes' network, and is only for operators
}
