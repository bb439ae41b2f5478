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

const (
	// probeSize is the number of bytes that a probe writes. It exceeds a message with its ratchets, so that a full
	// database refuses it.
	probeSize = 16 << 10
	// probeEvery is how long the result of a successful probe is reused, because thousands of accounts may ask at once.
	probeEvery = time.Second
	// probeAgain is how long a failure is reused. It is shorter, because all accounts wait for the failure to end.
	probeAgain = 250 * time.Millisecond
)

// Probe remembers whether the database last had room for more data.
type Probe struct {
	db       *database.Client
	away     atomic.Bool   // a write has failed because of the database, and no probe has succeeded since
	returned notify.Change // raised when away becomes false

	turn chan struct{} // capacity 1; held during a probe; guards what follows
	at   time.Time
	err  error
}

// NewProbe returns a probe of db.
func NewProbe(db *database.Client) *Probe { return &Probe{db: db, turn: make(chan struct{}, 1)} }

// Invalidate discards the last result, so that the next call of Room writes to the database.
func (p *Probe) Invalidate() {
	p.turn <- struct{}{}
	p.at = time.Time{}
	<-p.turn
}

// isRecent reports whether the last result is recent enough to reuse. The caller holds the turn.
func (p *Probe) isRecent(now time.Time) bool {
	if p.err != nil {
		return now.Sub(p.at) < probeAgain
	}
	return now.Sub(p.at) < probeEvery && !p.away.Load()
}

// failed records a failed write, if the database was the cause.
func (p *Probe) failed(err error) {
	if errors.Is(err, account.ErrStoreUnavailable) {
		p.away.Store(true)
	}
}

// Returned returns a channel that is closed when the database accepts writes again after a failure.
func (g *Guard) Returned() <-chan struct{} { return g.probe.returned.Wait() }

// Answers returns nil if the store accepts writes of this ownership and has room for more data.
func (g *Guard) Answers(ctx context.Context) error {
	if _, err := g.ExecChecked(ctx, tryWriteSQL); err != nil {
		g.probe.failed(err)
		return err
	}
	return g.Fail(ctx, g.probe.Room(ctx))
}

// Room returns nil if the database has room for a new row of probeSize bytes. A smaller write proves little: updates in
// place and small rows succeed long after a full database refuses messages.
func (p *Probe) Room(ctx context.Context) error {
	select {
	case p.turn <- struct{}{}:
		defer func() { <-p.turn }()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	if p.isRecent(time.Now()) {
		return p.err
	}
	err := p.putProbe(ctx)
	if ctx.Err() == nil { // otherwise the caller gave up, which says nothing about the database
		p.err, p.at = err, time.Now()
		p.failed(err)
	}
	if err == nil && p.away.Swap(false) {
		p.returned.Raise()
	}
	return err
}

func (p *Probe) putProbe(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, p.db.Timeout)
	defer cancel()
	payload := make([]byte, probeSize)
	_, _ = rand.Read(payload) // never fails; random data cannot be compressed
	_, err := p.db.Exec(ctx, `INSERT INTO probes (incarnation, payload) VALUES ($1, $2)
		ON CONFLICT (incarnation) DO UPDATE SET payload = excluded.payload`, p.db.Process.Incarnation, payload)
	if err == nil {
		_, err = p.db.Exec(ctx, "DELETE FROM probes WHERE incarnation = $1", p.db.Process.Incarnation)
	}
	return p.db.WrapError(err)
}
