package fence

import (
	"context"
	"crypto/rand"
	_ "embed"
	"errors"
	"sync/atomic"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/notify"
	"session-manager/node/store/database"
)

//go:embed statements/fenced/try_write.sql
var tryWriteSQL string

// tryLocksSQL takes the locks that sending and receiving need on Postgres, which an administrator's CREATE INDEX or VACUUM FULL blocks.
// Its timeout precedes that of a health check, so that the error can name the table.
const tryLocksSQL = `DO $$ DECLARE name text; BEGIN
	SET LOCAL lock_timeout = '2s';
	FOREACH name IN ARRAY '{events, messages, sends, outbox_items, whatsmeow_event_buffer, whatsmeow_message_secrets,
		whatsmeow_retry_buffer, whatsmeow_sender_keys, whatsmeow_sessions}'::text[] LOOP
		EXECUTE format('LOCK TABLE %I IN ROW EXCLUSIVE MODE', name);
	END LOOP;
EXCEPTION WHEN lock_not_available THEN
	RAISE lock_not_available USING MESSAGE = format('another connection has locked the table %s; see pg_stat_activity', name);
END $$`

const (
	// probeSize is the number of bytes that a probe writes. It exceeds a message with its ratchets, so that a full
	// database rejects it.
	probeSize = 16 << 10
	// successTTL is how long the result of a successful probe is reused, because thousands of accounts may ask at once.
	successTTL = time.Second
	// failureTTL is how long a failure is reused. It is shorter, because all accounts wait for the failure to end.
	failureTTL = 250 * time.Millisecond
)

// Probe checks whether the database has room for more data, and caches the result.
type Probe struct {
	db          *database.Client
	unavailable atomic.Bool   // a write has failed because of the database, and no probe has succeeded since
	recovered   notify.Change // broadcast when unavailable becomes false

	lock      chan struct{} // capacity 1; held during a probe; guards the fields below
	checkedAt time.Time
	err       error
}

// NewProbe returns a probe of db.
func NewProbe(db *database.Client) *Probe { return &Probe{db: db, lock: make(chan struct{}, 1)} }

// Invalidate discards the cached result, so that the next call of CheckSpace writes to the database.
func (p *Probe) Invalidate() {
	p.lock <- struct{}{}
	p.checkedAt = time.Time{}
	<-p.lock
}

// isRecent reports whether the cached result is recent enough to reuse. The caller holds lock.
func (p *Probe) isRecent(now time.Time) bool {
	if p.err != nil {
		return now.Sub(p.checkedAt) < failureTTL
	}
	return now.Sub(p.checkedAt) < successTTL && !p.unavailable.Load()
}

// recordFailure records a failed write, if the database was the cause.
func (p *Probe) recordFailure(err error) {
	if errors.Is(err, account.ErrStoreUnavailable) {
		p.unavailable.Store(true)
	}
}

// Recovered returns a channel that is closed when the database accepts writes again after a failure.
func (g *Guard) Recovered() <-chan struct{} { return g.probe.recovered.Wait() }

// CheckWritable returns nil if the store accepts writes of this ownership and has room for more data.
func (g *Guard) CheckWritable(ctx context.Context) error {
	if _, err := g.ExecChecked(ctx, tryWriteSQL); err != nil {
		g.probe.recordFailure(err)
		return err
	}
	return g.Fail(ctx, g.probe.CheckSpace(ctx))
}

// CheckSpace returns nil if the database has room for a new row of probeSize bytes. A smaller write proves little: updates in
// place and small rows succeed long after a full database rejects messages. It also fails while messages' tables are locked.
func (p *Probe) CheckSpace(ctx context.Context) error {
	select {
	case p.lock <- struct{}{}:
		defer func() { <-p.lock }()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	if p.isRecent(time.Now()) {
		return p.err
	}
	err := p.putProbe(ctx)
	if ctx.Err() == nil { // otherwise the caller gave up, which says nothing about the database
		p.err, p.checkedAt = err, time.Now()
		p.recordFailure(err)
	}
	if err == nil && p.unavailable.Swap(false) {
		p.recovered.Broadcast()
	}
	return err
}

func (p *Probe) putProbe(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(database.Urgent(ctx), p.db.Timeout)
	defer cancel()
	payload := make([]byte, probeSize)
	_, _ = rand.Read(payload) // never fails; random data cannot be compressed
	_, err := p.db.Exec(ctx, `INSERT INTO probes (incarnation, payload) VALUES ($1, $2)
		ON CONFLICT (incarnation) DO UPDATE SET payload = excluded.payload`, p.db.Process.Incarnation, payload)
	if err == nil {
		_, err = p.db.Exec(ctx, "DELETE FROM probes WHERE incarnation = $1", p.db.Process.Incarnation)
	}
	if err == nil && p.db.Kind() == "postgres" {
		_, err = p.db.Exec(ctx, tryLocksSQL)
	}
	return p.db.WrapError(err)
}
