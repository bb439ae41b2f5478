// Package usage measures how much each account stores in the database, and enforces the limit of its plan or of --account-storage.
//
// No total is stored. A node measures an account by reading the sizes of its rows, and keeps the result in memory. So the figures can't
// drift, whichever node has added or deleted rows. In between, the node counts what it writes for the account, and measures
// again in the background after a tenth of the limit. An idle account is never measured.
//
// A measurement divides the rows into those that may be pruned and those that must be kept. An account is full if the latter alone reach
// the limit. Any node can find that out, which the outbox needs, but only the owner prunes: two nodes would each free the same excess.
//
// tracker.go decides when to measure, and meter.go connects an owner to it. measure.go reads the rows, keep.go decides which ones must
// stay, and prune.go deletes the others. room.go keeps the outbox and imported history from evicting recent messages. limit.go
// follows the changes of plans, cursors.go reads how far the webhooks are, and full.go marks a full account and lets it reply.
package usage
