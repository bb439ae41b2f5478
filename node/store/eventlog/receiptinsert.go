package eventlog

import (
	"context"
	_ "embed"
	"maps"
	"slices"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

//go:embed statements/add_acks.sql
var addAcksSQL string

// ackEvent is a message.ack event that is about to be stored.
type ackEvent struct {
	log       *Log
	token     ownership.Token
	messageID string
	receipt   *pendingReceipt
	event     account.Event
	stored    bool
	uncertain bool // the outcome is unknown
}

// insertAcks stores the events that aren't in the log yet, and marks them as stored. An event that the database rejects
// doesn't block the others. If the outcome is unknown, insertAcks marks the affected events as uncertain and returns
// false.
func (b *receiptBatcher) insertAcks(list []*ackEvent) bool {
	err := b.tryInsertAcks(list)
	switch {
	case err == nil:
		return true
	case database.Classify(err) == database.BadValue && len(list) > 1:
		half := len(list) / 2
		if b.insertAcks(list[:half]) {
			return b.insertAcks(list[half:])
		}
		list = list[half:] // a lower number may still be in progress
	case database.Classify(err) == database.BadValue && !isSequenceTaken(err):
		b.db.LogRejected(list[0].log.guard.Hold.Cliente(), err)
		return true
	default:
		b.db.LogFailure(list[0].log.guard.Hold.Cliente(), err)
	}
	for _, e := range list {
		e.uncertain = true
	}
	return false
}

func (b *receiptBatcher) tryInsertAcks(list []*ackEvent) error {
	holds := make(map[*ownership.Hold]struct{})
	for _, e := range list {
		holds[e.log.guard.Hold] = struct{}{}
	}
	ctx, cancel := fence.WhileOwned(b.db, slices.Collect(maps.Keys(holds))...)
	defer cancel()
	if b.db.HasWritableCTEs() {
		rows, err := b.db.Query(database.Typed(ctx), addAcksSQL+" RETURNING id", b.ackParams(list)...)
		ids, err := dbutil.ConvertRowFn[string](dbutil.ScanSingleColumn[string]).NewRowIter(rows, err).AsList()
		if err != nil {
			return err
		}
		stored := make(map[string]bool, len(ids))
		for _, id := range ids {
			stored[id] = true
		}
		for _, e := range list {
			e.stored = stored[e.event.ID]
		}
		return nil
	}
	stored, lists := make([]int64, len(list)), make([][]any, len(list)) // the job may still run after ctx has ended
	for i := range list {
		lists[i] = b.ackParams(list[i : i+1])
	}
	err := b.db.RunJob(ctx, &database.Job{Run: func(ctx context.Context) (err error) {
		for i := 0; err == nil && i < len(lists); i++ {
			stored[i], err = database.RowsAffected(b.db.Exec(ctx, addAcksSQL, lists[i]...))
		}
		return err
	}})
	for i := 0; err == nil && i < len(list); i++ {
		list[i].stored = stored[i] > 0
	}
	return err
}

// ackParams returns the parameters of add_acks.sql.
func (b *receiptBatcher) ackParams(list []*ackEvent) []any {
	n := len(list)
	clientes, generations, revisions, sequences := make([]int64, n), make([]int64, n), make([]int64, n), make([]int64, n)
	ids, messages, acks, at, payloads := make([]string, n), make([]string, n), make([]int64, n), make([]int64, n), make([]string, n)
	for i, e := range list {
		clientes[i], generations[i], revisions[i] = int64(e.log.guard.Hold.Cliente()), e.token.Generation, e.token.Revision
		sequences[i], ids[i], messages[i] = e.event.Sequence, e.event.ID, database.SafeKey(e.messageID)
		acks[i], at[i], payloads[i] = int64(e.receipt.Ack), database.Micros(e.event.At), string(e.event.Payload)
	}
	return []any{clientes, generations, revisions, sequences, ids, messages, acks, at, payloads, b.db.Process.Node}
}
