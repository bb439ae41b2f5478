// Package outbox stores the messages that callers have asked to send later. Package node/outbox decides when they are sent.
//
// Store serves callers at any node, and Queue serves an account's owner under its fence. Package device moves an item from queued to
// sending, in the statement that reserves its send. That statement and a cancellation both lock the item's row, so exactly one of them
// takes effect.
//
// Every transaction here first locks the account's row in outbox_queues. That prevents deadlocks between transactions that change several
// items, and keeps a file from being deleted while a new item begins to use it. The row also says when the outbox is next due, so that a
// node finds the work of all its accounts with one query. It counts the unfinished items and the bytes of their files, so whatever finishes
// or deletes an unfinished item must call freeRoom.
//
// A paused item is scheduled for its own deadline, so the statements of a turn need not know about pauses (batches.go).
//
// An account can gain 100,000 items before Postgres updates its statistics, so no statement may rely on them. The statements use ORDER BY
// with LIMIT instead of MIN, and change a turn's items one by one. "cliente + 0" rules out the indexes that begin with that column.
package outbox
