package store

import (
	"context"
	"crypto/rand"
	"errors"
	"sync/atomic"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/notify"
)

const (
	// probeSize is the number of bytes that a probe writes. It exceeds a message with its ratchets, so that a full
	// database refuses it.
	probeSize = 16 << 10
	// probeEvery is how long the result of a successful probe is reused, because thousands of accounts may ask at once.
	probeEvery = time.Second
	// probeAgain is how long a failure is reused. It is shorter, because all accounts wait for the failure to end.
	probeAgain = 250 * time.Millisecond
)

// probe remembers whether the database last had room for more data.
type probe struct {
	away     atomic.Bool   // a write has failed because of the database, and no probe has succeeded since
	returned notify.Change // raised when away becomes false

	turn chan struct{} // capacity 1; held during a probe; guards what follows
	at   time.Time
	err  error
}

// isRecent reports whether the last result is recent enough to reuse. The caller holds the turn.
func (p *probe) isRecent(now time.Time) bool {
	if p.err != nil {
		return now.Sub(p.at) < probeAgain
	}
	return now.Sub(p.at) < probeEvery && !p.away.Load()
}

// failed records a failed write, if the database was the cause.
func (p *probe) failed(err error) {
	if errors.Is(err, account.ErrStoreUnavailable) {
		p.away.Store(true)
	}
}

// Returned returns a channel that is closed when the database accepts writes again after a failure.
func (a *Account) Returned() <-chan struct{} { return a.store.probe.returned.Wait() }

// Answers returns nil if the store accepts writes of this ownership and has room for more data.
func (a *Account) Answers(ctx context.Context) error {
	if _, err := a.put(ctx, tryWriteSQL); err != nil {
		a.store.probe.failed(err)
		return err
	}
	return a.fail(ctx, a.store.Room(ctx))
}

// Room returns nil if the database has room for a new row of probeSize bytes. A smaller write proves little: updates in
// place and small rows succeed long after a full database refuses messages.
func (s *Store) Room(ctx context.Context) error {
	select {
	case s.probe.turn <- struct{}{}:
		defer func() { <-s.probe.turn }()
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	if s.probe.isRecent(time.Now()) {
		return s.probe.err
	}
	err := s.putProbe(ctx)
	if ctx.Err() == nil { // otherwise the caller gave up, which says nothing about the database
		s.probe.err, s.probe.at = err, time.Now()
		s.probe.failed(err)
	}
	if err == nil && s.probe.away.Swap(false) {
		s.probe.returned.Raise()
	}
	return err
}

func (s *Store) putProbe(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, s.writeTimeout)
	defer cancel()
	payload := make([]byte, probeSize)
	_, _ = rand.Read(payload) // never fails; random data cannot be compressed
	_, err := s.db.Exec(ctx, `INSERT INTO probes (incarnation, payload) VALUES ($1, $2)
		ON CONFLICT (incarnation) DO UPDATE SET payload = excluded.payload`, s.process.Incarnation, payload)
	if err == nil {
		_, err = s.db.Exec(ctx, "DELETE FROM probes WHERE incarnation = $1", s.process.Incarnation)
	}
	return s.wrap(err)
}
