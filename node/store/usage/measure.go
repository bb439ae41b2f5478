package usage

import (
	"cmp"
	"context"
	"database/sql"
	_ "embed"
	"errors"
	"math"

	"go.mau.fi/util/dbutil"
)

var (
	//go:embed statements/account_summary.sql
	summarySQL string
	//go:embed statements/webhooks_with_deliveries.sql
	webhooksSQL string
)

// These statements read a page of an account's or device's rows: up to $3 rows of $1 whose key follows $2. The first two columns are the
// key and the size. octet_length doesn't load a value on either database. The keys of texts and files aren't unique, so a page may skip the
// few rows that share its last key.
const (
	eventsSQL = `SELECT sequence, octet_length(payload) + COALESCE(octet_length(message), 0), event, COALESCE(identity, '') FROM events
		WHERE cliente = $1::bigint AND sequence > $2::bigint ORDER BY sequence LIMIT $3::bigint`
	textsSQL = `SELECT timestamp, octet_length(plaintext) FROM whatsmeow_retry_buffer
		WHERE our_jid = $1::text AND timestamp > $2::bigint ORDER BY timestamp LIMIT $3::bigint`
	filesSQL = `SELECT id, octet_length(message), created_at FROM files
		WHERE cliente = $1::bigint AND id > $2::text ORDER BY id LIMIT $3::bigint`
	plaintextsSQL = `SELECT ciphertext_hash, octet_length(plaintext) FROM whatsmeow_event_buffer
		WHERE our_jid = $1::text AND ciphertext_hash > $2::bytea ORDER BY ciphertext_hash LIMIT $3::bigint`
	// $4 is the webhook.
	deliveriesSQL = `SELECT sequence, octet_length(reason), events FROM webhook_deliveries
		WHERE cliente = $1::bigint AND webhook = $4::text AND sequence > $2::bigint ORDER BY sequence LIMIT $3::bigint`
	failedItemsSQL = `SELECT id, CASE WHEN finished_at > 0 THEN octet_length(message) END FROM outbox_items
		WHERE cliente = $1::bigint AND id > $2::text ORDER BY id LIMIT $3::bigint`
	// $4 says whether to read the messages.
	itemsSQL = `SELECT id, CASE WHEN finished_at = 0 THEN octet_length(message) END, message_id,
		CASE WHEN finished_at = 0 AND $4::boolean THEN message END FROM outbox_items
		WHERE cliente = $1::bigint AND id > $2::text ORDER BY id LIMIT $3::bigint`
)

const (
	// rowOverhead is added to the size of each row's content, for its other columns and its index entries.
	rowOverhead = 300
	// pageSize is the number of rows that one statement reads or deletes.
	pageSize = 500
	// bytesPerRow is the amount of content that costs as much to read as a row.
	bytesPerRow = 2000
)

var errNoAccount = errors.New("the account doesn't exist")

// measurement is one pass over an account's rows. All sizes are in bytes.
type measurement struct {
	tracker *Tracker
	cliente int64
	device  string // JID; empty if the account isn't linked
	limit   int64  // 0 means unlimited
	needed  needed

	isMarkedFull bool // see markFull

	used          int64
	kept          int64 // the part of used that is needed for delivering events and sending outbox items
	items         int64 // the part of kept that outbox items take, without their files
	events, texts int64 // the parts of used that may be pruned, besides files
	rows          int64 // the number of rows read
}

// measure fills in the measurement. It fails with errNoAccount if the account doesn't exist.
func (m *measurement) measure(ctx context.Context) error {
	// The cursors are read before the deliveries, because they are written after them.
	for _, part := range []func(context.Context) error{
		m.readSummary, m.readCursors, m.measureDeliveries, m.measureItems, m.measureFailedItems, m.measureEvents,
		m.measureFiles, m.measureDevice,
	} {
		if err := part(ctx); err != nil {
			return err
		}
	}
	return nil
}

func (m *measurement) add(size int64, isKept bool) {
	if m.used += size; isKept {
		m.kept += size
	}
}

func (m *measurement) readSummary(ctx context.Context) error {
	var uploads, planLimit int64
	err := m.tracker.inTurn(ctx, func(ctx context.Context) error {
		return m.tracker.db.QueryRow(ctx, summarySQL, m.cliente).Scan(&m.device, &m.needed.last, &uploads, &planLimit, &m.isMarkedFull)
	})
	if errors.Is(err, sql.ErrNoRows) {
		return errNoAccount
	}

	m.limit = cmp.Or(planLimit, m.tracker.defaultLimit)
	m.needed.init()
	m.add(uploads, true)
	return err
}

func (m *measurement) measureDeliveries(ctx context.Context) error {
	var webhooks []string
	err := m.tracker.inTurn(ctx, func(ctx context.Context) error {
		rows, err := m.tracker.db.Query(ctx, webhooksSQL, m.cliente)
		webhooks, err = dbutil.NewRowIterWithError(rows, dbutil.ScanSingleColumn[string], err).AsList()
		return err
	})
	for i := 0; err == nil && i < len(webhooks); i++ {
		var events []int64
		rows := &table[int64]{statement: deliveriesSQL, owner: m.cliente, args: []any{webhooks[i]}, columns: []any{dbutil.JSON{Data: &events}}}
		err = rows.each(ctx, m, func(_, size int64) {
			m.add(size, true)
			if m.limit > 0 {
				for _, sequence := range events {
					m.needed.sequences[sequence] = true
				}
			}
		})
	}
	return err
}

// measureItems measures the unfinished outbox items. The row of a finished item stays for its idempotency key.
func (m *measurement) measureItems(ctx context.Context) error {
	var messageID string
	var message []byte
	items := &table[string]{statement: itemsSQL, owner: m.cliente, args: []any{m.limit > 0}, columns: []any{&messageID, &message}}
	return items.each(ctx, m, func(_ string, size int64) {
		m.add(size, true)
		m.items += size
		m.rows += int64(len(message)) / bytesPerRow
		m.needed.addItem(messageID, message)
	})
}

func (m *measurement) measureFailedItems(ctx context.Context) error {
	return m.failedItemTable().each(ctx, m, func(_ string, size int64) { m.add(size, false) })
}

func (m *measurement) measureEvents(ctx context.Context) error {
	events := m.eventTable()
	return events.each(ctx, m, func(sequence, size int64) {
		isKept := events.isKept(sequence)
		if m.add(size, isKept); !isKept {
			m.events += size
		}
	})
}

func (m *measurement) measureFiles(ctx context.Context) error {
	files, _, err := m.fileTable(ctx, m.needed.firstEvent)
	if err != nil {
		return err
	}
	return files.each(ctx, m, func(id string, size int64) { m.add(size, files.isKept(id)) })
}

func (m *measurement) measureDevice(ctx context.Context) error {
	if m.device == "" {
		return nil
	}
	if err := m.textTable().each(ctx, m, func(_, size int64) { m.texts += size }); err != nil {
		return err
	}
	m.add(m.texts, false)
	// A plaintext stays if its message is malformed. It can't be pruned, because it looks like one that has yet to be handled. It doesn't
	// count as kept either: a stranger could then stop the account's sends for two weeks.
	plaintexts := &table[[]byte]{statement: plaintextsSQL, owner: m.device, after: []byte{0}}
	return plaintexts.each(ctx, m, func(_ []byte, size int64) { m.add(size, false) })
}

func (m *measurement) eventTable() *table[int64] {
	var name, identity string
	return &table[int64]{
		statement: eventsSQL, owner: m.cliente, columns: []any{&name, &identity},
		isKept: func(sequence int64) bool { return m.needed.keepEvent(sequence, name, identity) },
	}
}

func (m *measurement) textTable() *table[int64] {
	return &table[int64]{statement: textsSQL, owner: m.device, after: math.MinInt64, isKept: func(int64) bool { return false }}
}

func (m *measurement) failedItemTable() *table[string] {
	return &table[string]{statement: failedItemsSQL, owner: m.cliente, isKept: func(string) bool { return false }}
}

// table reads the rows of an account in one table, in the order of their key of type K.
type table[K any] struct {
	statement string
	owner     any   // the account or its device
	args      []any // from $4 on
	columns   []any // destinations of the columns after the key and the size
	// isKept reports whether the row that was read last must stay. It is nil for tables that are never pruned.
	isKept func(key K) bool

	after K // the key of the row that was read last
	done  bool
}

// each calls visit for all remaining rows that have content.
func (t *table[K]) each(ctx context.Context, m *measurement, visit func(key K, size int64)) error {
	for !t.done {
		if err := t.page(ctx, m, func(key K, size int64) bool { visit(key, size); return true }); err != nil {
			return err
		}
	}
	return nil
}

// page calls visit for the rows of the next page that have content, until it returns false. visit must not use the database.
func (t *table[K]) page(ctx context.Context, m *measurement, visit func(key K, size int64) bool) error {
	return m.tracker.inTurn(ctx, func(ctx context.Context) error {
		rows, err := m.tracker.db.Query(ctx, t.statement, append([]any{t.owner, t.after, int64(pageSize)}, t.args...)...)
		if err != nil {
			return err
		}
		defer rows.Close()
		var size sql.NullInt64
		columns, n := append([]any{&t.after, &size}, t.columns...), 0
		for ; rows.Next(); n++ {
			if err := rows.Scan(columns...); err != nil {
				return err
			}
			if m.rows++; size.Valid && !visit(t.after, size.Int64+rowOverhead) {
				return nil
			}
		}
		t.done = n < pageSize
		return rows.Err()
	})
}
