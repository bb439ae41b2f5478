package overview

import (
	"bytes"
	"context"
	_ "embed"
	"encoding/json"
	"maps"
	"slices"
	"sync"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

var (
	//go:embed statements/add_counts.sql
	addCountsSQL string
	//go:embed statements/add_totals.sql
	addTotalsSQL string
)

const (
	// writeDelay is how long counts are collected before a write. A node that crashes loses them.
	writeDelay = 5 * time.Second
	// accountsPerWrite keeps a transaction short, because SQLite has only one writer.
	accountsPerWrite = 500
	// writeTimeout is short because a node that shuts down waits for the last write.
	writeTimeout   = 2 * time.Second
	secondsPerHour = 3600
)

// Counters counts messages by account and hour. It is safe for concurrent use.
type Counters struct {
	*database.Batcher
	db *database.Client

	mu      sync.Mutex // guards pending
	pending map[ownership.Cliente]account.MessageCounts
}

// NewCounters returns the counters in db and starts their background writer. The caller must call Close.
func NewCounters(db *database.Client) *Counters {
	c := &Counters{db: db, pending: make(map[ownership.Cliente]account.MessageCounts)}
	c.Batcher = database.StartBatcher(writeDelay, c.write)
	return c
}

// Add counts messages of an account. It doesn't block.
func (c *Counters) Add(cliente ownership.Cliente, counts account.MessageCounts) {
	c.mu.Lock()
	counts.Add(c.pending[cliente])
	c.pending[cliente] = counts
	c.mu.Unlock()
	c.Schedule()
}

// Forget keeps the pending counts of a deleted account from going to the next account with its ID. They still join the cluster's totals,
// unless that write fails.
func (c *Counters) Forget(ctx context.Context, cliente ownership.Cliente) {
	c.Flush(ctx)

	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.pending, cliente)
}

// write stores the pending counts. After a failure, it keeps the rest for the next write.
func (c *Counters) write() {
	c.mu.Lock()
	pending := c.pending
	c.pending = make(map[ownership.Cliente]account.MessageCounts)
	c.mu.Unlock()
	for batch := range slices.Chunk(slices.Sorted(maps.Keys(pending)), accountsPerWrite) {
		if c.writeBatch(batch, pending) != nil {
			break // the health check reports an unavailable store
		}
		for _, cliente := range batch {
			delete(pending, cliente)
		}
	}
	for cliente, counts := range pending {
		c.Add(cliente, counts)
	}
}

func (c *Counters) writeBatch(batch []ownership.Cliente, counts map[ownership.Cliente]account.MessageCounts) error {
	var total account.MessageCounts
	var sent, failed, received []int64
	var lastErrors []string
	for _, cliente := range batch {
		n := counts[cliente]
		total.Add(n)
		sent, failed, received = append(sent, n.Sent), append(failed, n.Failed), append(received, n.Received)
		lastErrors = append(lastErrors, n.LastError)
	}
	ctx, cancel := context.WithTimeout(context.Background(), writeTimeout)
	defer cancel()
	hour, err := c.currentHour(ctx)
	if err != nil {
		return err
	}
	return c.db.WrapError(c.db.DoTxn(ctx, nil, func(ctx context.Context) error {
		if _, err := c.db.Exec(ctx, addCountsSQL, hour, database.ClienteList(batch), sent, failed, received, lastErrors); err != nil {
			return err
		}
		// All nodes write this row, so it is locked last.
		_, err := c.db.Exec(ctx, addTotalsSQL, hour, total.Sent, total.Failed, total.Received)
		return err
	}))
}

// currentHour returns the hours since 1970 by the database's clock, on which all nodes agree.
func (c *Counters) currentHour(ctx context.Context) (int64, error) {
	now, err := c.db.Now(ctx)
	return now.Unix() / secondsPerHour, err
}

// Hourly returns the counts of the given accounts, or of the whole cluster for nil. It returns account.OverviewHours hours, oldest first.
func (c *Counters) Hourly(ctx context.Context, among []ownership.Cliente) ([]account.HourlyCounts, error) {
	last, err := c.currentHour(ctx)
	if err != nil {
		return nil, err
	}
	first := last - account.OverviewHours + 1
	query, args := "SELECT hour, sent, failed, received FROM message_totals WHERE hour BETWEEN $1 AND $2", []any{first, last}
	if among != nil {
		query = `SELECT hour, SUM(sent)::bigint, SUM(failed)::bigint, SUM(received)::bigint FROM message_counts
			WHERE hour BETWEEN $1 AND $2 AND cliente = ANY ($3::bigint[]) GROUP BY hour`
		args = append(args, database.ClienteList(among))
	}
	rows, err := c.db.Query(ctx, query, args...)
	if err != nil {
		return nil, c.db.WrapError(err)
	}
	defer rows.Close()
	hours := make([]account.HourlyCounts, account.OverviewHours)
	for i := range hours {
		hours[i].Hour = time.Unix((first+int64(i))*secondsPerHour, 0).UTC()
	}
	for rows.Next() {
		var hour int64
		var n account.MessageCounts
		if err := rows.Scan(&hour, &n.Sent, &n.Failed, &n.Received); err != nil {
			return nil, c.db.WrapError(err)
		}
		hours[hour-first].MessageCounts = n
	}
	return hours, c.db.WrapError(rows.Err())
}

// EventCounter is an eventlog.Listener that counts an account's incoming messages and failed outbox items. The log publishes an event
// only once, even if WhatsApp delivers its message again.
type EventCounter struct {
	Counters *Counters
	Cliente  ownership.Cliente
}

// historyField marks the payload of an imported message. A text can't contain it, because its quotes would be escaped.
var historyField = []byte(`"history":true`)

// Publish counts an event.
func (l EventCounter) Publish(e account.Event) {
	switch {
	case e.Name == account.EventMessage && !bytes.Contains(e.Payload, historyField):
		l.Counters.Add(l.Cliente, account.MessageCounts{Received: 1})
	case e.Name == account.EventOutboxFailed:
		var item struct {
			Error struct {
				Code string `json:"code"`
			} `json:"error"`
		}
		_ = json.Unmarshal(e.Payload, &item) // this node has just encoded it
		l.Counters.Add(l.Cliente, account.MessageCounts{Failed: 1, LastError: item.Error.Code})
	}
}

// Advance does nothing.
func (EventCounter) Advance(int64) {}
