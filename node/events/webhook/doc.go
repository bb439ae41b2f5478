// Package webhook sends an account's events to its webhooks: in order, signed, and at least once.
//
// # The path of an event
//
// An account's owner has an AccountQueue, with up to three lanes for each webhook. A lane exists only while it has something to send.
//
//	event log ─► logLane ──────────────────────────► target ─► the receiver
//	                └─► deliveryLane (stored) ──────►
//	live events ─► liveLane (one call, no retry) ───►
//
// The logLane sends one event at a time, and stores only a cursor. Each format has a target (target.go), which makes the call and returns
// one of three outcomes:
//
//   - done: the cursor moves on.
//   - unavailable, as after a 503 or without a connection: the receiver did nothing. The lane repeats the call, and later events wait in
//     the log. If one of them gets through as a probe (probe.go), the events before it become deliveries.
//   - rejected, after any other status or a timeout: the receiver may have acted on the event, so the call counts as an attempt. The event
//     becomes a delivery, and the cursor moves on.
//
// A 410 is no attempt. It disables the webhook, or holds back one account's events (gone.go).
//
// # Deliveries
//
// A delivery holds events that the cursor has passed. It is stored in the same commit as that cursor, so the account's next owner continues
// it. Besides failed events, the logLane hands over those whose calls are slow: a bot's messages, which are joined into bursts (burst.go),
// and files for Chatwoot or a bucket. Such a delivery has a chat. It waits for the earlier deliveries of that chat, and for no others.
//
//	collecting ─┐
//	waiting ────┴─► sending ─► done
//	   ▲             ▲ │ │
//	   │    retrying ┴◄┘ └───► dead
//	   └────── a redrive ───────┘
//
// retry.go decides what follows a failed call, without I/O or a clock. Read it next. send.go applies its decisions.
//
// # Sharing a node
//
// An endpoint (endpoint.go) schedules the lanes of one kind for one webhook, which may serve many accounts, and pauses them in an outage.
// It runs a lane that is due on a worker. Calls, store calls and queued bytes come from fair pools (pools.go), so an account whose webhooks
// hang leaves room for the others.
//
// Dispatcher.mu guards all queues, lanes, deliveries and endpoints. A worker holds it except inside worker.unlocked, where all I/O happens.
//
// Service implements the API on any node, and Registry tells the owners about changed webhooks.
package webhook
