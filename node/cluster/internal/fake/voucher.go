package fake

import (
	"context"
	"maps"
	"sync"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/store/fence"
)

// Voucher is an in-memory liveness.Voucher. It vouches unless Cut is set.
type Voucher struct {
	mu           sync.Mutex // guards the fields below
	Cut          bool
	Generation   int64
	Moved        bool
	Owned        map[ownership.Cliente]bool
	Polls        int
	HasHeartbeat bool
	Stopped      ownership.Token
}

// NewVoucher returns a Voucher that is cut off, because most tests want the leaser to depend on etcd alone.
func NewVoucher() *Voucher {
	return &Voucher{Cut: true, Generation: 1, Owned: map[ownership.Cliente]bool{5: true, 6: true}}
}

func (f *Voucher) Poll(ctx context.Context) (fence.PollResult, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.Polls++
	if f.Cut {
		f.mu.Unlock()
		<-ctx.Done()
		f.mu.Lock()
		return fence.PollResult{}, ctx.Err()
	}
	f.HasHeartbeat = true
	return fence.PollResult{Generation: f.Generation, Clientes: maps.Clone(f.Owned), Moved: f.Moved}, nil
}

func (f *Voucher) EndHeartbeat(context.Context) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.HasHeartbeat = false
	return nil
}

func (f *Voucher) MarkAllStopped(_ context.Context, t ownership.Token) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.Stopped = t
	return nil
}

// With calls change with the Voucher locked.
func (f *Voucher) With(change func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	change()
}

// Runs reports whether the session hasn't ended and its Hold is valid.
func (s *Session) Runs() bool {
	select {
	case <-s.Done:
		return false
	default:
		return s.Hold.Check(time.Now()) == nil
	}
}
