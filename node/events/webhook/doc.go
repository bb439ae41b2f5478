// Package webhook posts an account's events to subscribed URLs: in order, signed, at least once. Start reading at
// Dispatcher, then AccountQueue and worker.deliver.
//
//	routes ─► Service ─► store ◄─ Registry: keeps the webhooks of this node's accounts in memory
//	                                 │
//	log ─► AccountQueue (one per owned account) ─► backlog (what one webhook hasn't received) ─► endpoint ─► HTTP
//	          └─► DeliveryStore: cursors and dead letters, in batches, under the fence
//
// A backlog exists only while there is something to deliver, so a webhook that has received all of an account's events
// costs no memory and no goroutine for that account. An endpoint belongs to one webhook. It sends one event of each
// backlog at a time and limits how many backlogs it serves concurrently, so a slow account or endpoint doesn't delay
// the others. Pending events stay in the log, so memory use doesn't grow with the size of a backlog.
//
// Accounts share the node's calls, store calls and queued bytes through fair pools (pools.go), so an account with many
// webhooks that hang leaves room for the others. A worker holds at most maxBatchBytes of events, or one longer event.
//
// A call that was never written, or that got a 503, had no effect. Its event is retried in place, quickly at first, and
// keeps its order through an outage. If a later event reaches the receiver meanwhile (worker.probe), the earlier ones
// move to the deferred lane.
//
// After any other failure the receiver may have acted on the event, so the call counts as an attempt. The event moves
// to the deferred lane immediately, where its attempts are limited, stored and spread over Timing.MaxAge (schedule.go).
// Any accepted event brings the retries forward (recovery.go).
//
// For a webhook with bursts, the ordered lane doesn't send messages. It groups them (collect.go), and the deferred lane sends the groups
// (burst.go).
package webhook
