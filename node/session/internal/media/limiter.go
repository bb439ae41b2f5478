package media

import (
	"context"
	"sync"

	"session-manager/node/ownership"
	"session-manager/node/session/internal/conn"
)

const (
	maxUploads             = conn.MaxUploads // concurrent uploads per node
	MaxUploadsPerAccount   = 8               // concurrent uploads per account
	maxDownloads           = 16              // concurrent downloads per node
	maxDownloadsPerAccount = 6               // concurrent downloads per account
)

// limiter limits the concurrent transfers of a node, and those of each account.
type limiter struct {
	all        chan struct{} // holds one element per transfer in flight
	perAccount int

	mu       sync.Mutex // guards accounts
	accounts map[ownership.Cliente]*accountSlots
}

type accountSlots struct {
	taken chan struct{}
	users int // transfers that hold a slot or are waiting for one
}

func newLimiter(all, perAccount int) *limiter {
	return &limiter{all: make(chan struct{}, all), perAccount: perAccount, accounts: make(map[ownership.Cliente]*accountSlots)}
}

// acquire waits for a slot until ctx ends. The caller must call release.
func (l *limiter) acquire(ctx context.Context, c ownership.Cliente) (release func(), err error) {
	slots := l.join(c)
	select {
	case slots.taken <- struct{}{}:
	case <-ctx.Done():
		l.leave(c, slots)
		return nil, ctx.Err()
	}
	select {
	case l.all <- struct{}{}:
	case <-ctx.Done():
		<-slots.taken
		l.leave(c, slots)
		return nil, ctx.Err()
	}
	return func() { <-l.all; <-slots.taken; l.leave(c, slots) }, nil
}

func (l *limiter) join(c ownership.Cliente) *accountSlots {
	l.mu.Lock()
	defer l.mu.Unlock()
	slots := l.accounts[c]
	if slots == nil {
		slots = &accountSlots{taken: make(chan struct{}, l.perAccount)}
		l.accounts[c] = slots
	}
	slots.users++
	return slots
}

func (l *limiter) leave(c ownership.Cliente, slots *accountSlots) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if slots.users--; slots.users == 0 {
		delete(l.accounts, c)
	}
}
