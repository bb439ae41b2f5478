package chatindex

import (
	"cmp"
	"context"
	"database/sql"
	_ "embed"
	"encoding/json"
	"errors"
	"math"
	"slices"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// The backfill indexes the events that are queued in unindexed_events. Any node may run it at any time, without a fence: a row depends
// only on its event, every step can be repeated, and a range shrinks only after its rows are stored.

var (
	//go:embed statements/unindexed_events.sql
	unindexedEventsSQL string
	//go:embed statements/backfill_messages.sql
	backfillMessagesSQL string
	//go:embed statements/own_changes.sql
	ownChangesSQL string
)

const (
	// nextRangeSQL reads the last range of account $1 that begins before $2, and the sequence number of its last event.
	nextRangeSQL = `SELECT first_sequence, last_sequence,
		COALESCE((SELECT MAX(sequence) FROM events e WHERE e.cliente = u.cliente AND e.sequence <= u.last_sequence), 0)
		FROM unindexed_events u WHERE cliente = $1::bigint AND first_sequence < $2::bigint ORDER BY first_sequence DESC LIMIT 1`
	// These change a range only if it still ends at $3, because a new event may have extended it.
	shrinkRangeSQL = "UPDATE unindexed_events SET last_sequence = $4 WHERE cliente = $1 AND first_sequence = $2 AND last_sequence = $3"
	deleteRangeSQL = "DELETE FROM unindexed_events WHERE cliente = $1 AND first_sequence = $2 AND last_sequence = $3"

	backfillReadSQL    = "UPDATE chats SET read_position = $3 WHERE cliente = $1 AND chat = $2 AND read_position < $3"
	backfillSubjectSQL = "UPDATE chats SET name = $3 WHERE cliente = $1 AND chat = $2 AND name = ''"
)

const (
	// batchSpan is how many sequence numbers one batch covers. A range that the trigger events_unindexed creates must fit.
	batchSpan = 256
	// catchUpTime is how long CatchUp starts new batches.
	catchUpTime = 500 * time.Millisecond
	// minBatches is how many batches CatchUp runs however long they take, so that a few recent events never leave the index incomplete.
	minBatches = 4
)

// CatchUp indexes the queued events of an account, newest first, for about half a second at most. It reports whether the index then has
// all events that were stored before the call. If nothing is queued, it costs one lookup. Don't call it within a transaction.
func (x *Index) CatchUp(ctx context.Context, c ownership.Cliente) (complete bool, err error) {
	start := time.Now()
	return x.backfill(ctx, c, func(batches int) bool { return batches < minBatches || time.Since(start) < catchUpTime })
}

// queuedRange is a row of unindexed_events.
type queuedRange struct {
	first, last int64
	newest      int64 // the log's highest sequence number up to last
}

// backfill runs batches until an account's index is complete, or until proceed, which gets their number so far, returns false.
func (x *Index) backfill(ctx context.Context, c ownership.Cliente, proceed func(batches int) bool) (complete bool, err error) {
	// A finished range isn't visited again, even if new events keep extending it.
	for before, batches := int64(math.MaxInt64), 0; ; batches++ {
		r, err := x.nextRange(ctx, c, before)
		if errors.Is(err, sql.ErrNoRows) {
			if batches > 0 && x.OnBackfilled != nil {
				x.OnBackfilled(c)
			}
			return true, nil
		} else if err != nil || !proceed(batches) {
			return false, x.db.WrapError(err)
		}
		from := max(r.first, r.newest-batchSpan+1)
		if err := x.runBatch(ctx, c, r, from); err != nil {
			return false, x.db.WrapError(err)
		}
		if from == r.first {
			before = r.first
		}
	}
}

func (x *Index) nextRange(ctx context.Context, c ownership.Cliente, before int64) (r queuedRange, err error) {
	ctx, cancel := context.WithTimeout(ctx, x.db.Timeout)
	defer cancel()
	err = x.db.QueryRow(ctx, nextRangeSQL, int64(c), before).Scan(&r.first, &r.last, &r.newest)
	return r, err
}

// runBatch indexes the end of a range, from a sequence number on, and removes that part from the queue.
func (x *Index) runBatch(ctx context.Context, c ownership.Cliente, r queuedRange, from int64) error {
	ctx, cancel := context.WithTimeout(ctx, x.db.Timeout)
	defer cancel()
	b, err := x.readBatch(ctx, c, from, r.newest)
	if err != nil {
		return err
	}
	write := func(ctx context.Context) error {
		err := x.putBatch(ctx, c, b)
		switch {
		case err != nil:
		case from == r.first:
			_, err = x.db.Exec(ctx, deleteRangeSQL, int64(c), r.first, r.last)
		default:
			_, err = x.db.Exec(ctx, shrinkRangeSQL, int64(c), r.first, r.last, from-1)
		}
		return err
	}
	if x.db.HasWritableCTEs() {
		return write(ctx) // without a transaction, the owner waits for a chat's row for one statement at most
	}
	return x.db.DoTxn(ctx, nil, write)
}

// batch is what a part of a log adds to the index.
type batch struct {
	rows     []row
	subjects []subject // newest first
}

// row is a row of the table messages.
type row struct {
	*Entry
	sequence, position int64
}

// subject is a group's subject, as the payload of an event has it.
type subject struct {
	Chat    string `json:"chat"`
	Subject string `json:"subject"`
}

func (x *Index) readBatch(ctx context.Context, c ownership.Cliente, first, last int64) (b batch, err error) {
	rows, err := x.db.Query(ctx, unindexedEventsSQL, int64(c), first, last)
	if err != nil {
		return b, err
	}
	defer rows.Close()
	for rows.Next() {
		var r row
		var event string
		var payload []byte
		var happenedAt int64
		var isLegacy bool
		if err := rows.Scan(&r.sequence, &event, &payload, &happenedAt, &r.position, &isLegacy); err != nil {
			return b, err
		}
		if event == account.EventGroupJoined || event == account.EventGroupUpdate {
			if s := (subject{}); json.Unmarshal(payload, &s) == nil && s.Subject != "" {
				b.subjects = append(b.subjects, s)
			}
		}
		if r.Entry = EntryOf(event, payload); r.Entry == nil {
			continue
		}
		if r.Imported {
			r.position = min(r.position, happenedAt)
		}
		if isLegacy { // its payload has no content to show, but a reply can quote its protobuf
			r.Chat = ""
		}
		b.rows = append(b.rows, r)
	}
	return b, rows.Err()
}

func (x *Index) putBatch(ctx context.Context, c ownership.Cliente, b batch) error {
	if len(b.rows) > 0 {
		if err := x.putRows(ctx, c, b.rows); err != nil {
			return err
		}
	}
	for _, s := range b.subjects {
		if _, err := x.db.Exec(ctx, backfillSubjectSQL, int64(c), s.Chat, s.Subject); err != nil {
			return err
		}
	}
	return nil
}

func (x *Index) putRows(ctx context.Context, c ownership.Cliente, rows []row) error {
	// Concurrent batches lock chats in the same order. Within a chat, the newest message comes first, so most others don't change its row.
	slices.SortStableFunc(rows, func(a, b row) int { return cmp.Compare(a.Chat, b.Chat) })
	var sequences, kinds, positions []int64
	var chats, ids []string
	var seen []bool
	for _, r := range rows {
		sequences, kinds, positions = append(sequences, r.sequence), append(kinds, int64(r.Kind)), append(positions, r.position)
		chats, ids, seen = append(chats, r.Chat), append(ids, r.MessageID), append(seen, r.Seen)
	}
	if _, err := x.db.Exec(ctx, backfillMessagesSQL, int64(c), sequences, chats, ids, kinds, seen, positions); err != nil {
		return err
	}
	return x.applyOwnChanges(ctx, c, slices.Min(sequences), slices.Max(sequences))
}

// applyOwnChanges marks chats as read up to the account's own changes to a range of messages. The trigger can't do that for a
// change that is indexed before any message of its chat.
func (x *Index) applyOwnChanges(ctx context.Context, c ownership.Cliente, first, last int64) error {
	type change struct {
		chat     string
		position sql.NullInt64
	}
	rows, err := x.db.Query(ctx, ownChangesSQL, int64(c), first, last)
	changes, err := dbutil.ConvertRowFn[change](func(row dbutil.Scannable) (ch change, err error) {
		err = row.Scan(&ch.chat, &ch.position)
		return ch, err
	}).NewRowIter(rows, err).AsList()
	for i := 0; err == nil && i < len(changes); i++ {
		if ch := changes[i]; ch.position.Valid {
			_, err = x.db.Exec(ctx, backfillReadSQL, int64(c), ch.chat, ch.position.Int64)
		}
	}
	return err
}
