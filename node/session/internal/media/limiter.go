package media

import (
	"context"
	"sync"

	"session-manager/node/ownership"
	"session-manager/node/session/internal/conn"
)

const (
	maxFiles             = conn.MaxUploads // on their way to WhatsApp at a node
	MaxUploadsPerAccount = 8               // of these of one account
	maxFetched           = 16              // on their way from WhatsApp to a node
	maxOwnFetched        = 6               // of these of one account
)

// limiter bound how many files a node has on their way, and how many of these are one account's. Others wait.
type limiter struct {
	all  chan struct{} // has an entry for each file on its way
	most int           // of one account

	mu sync.Mutex // guards what follows
	by map[ownership.Cliente]*accountSlots
}

type accountSlots struct {
	taken chan struct{}
	users int // who have a place, or wait for one
}

func newLimiter(all, ofOne int) *limiter {
	return &limiter{all: make(chan struct{}, all), most: ofOne, by: make(map[ownership.Cliente]*accountSlots)}
}

// take waits for a place until ctx ends. done gives it back.
func (p *limiter) take(ctx context.Context, c ownership.Cliente) (done func(), err error) {
	own := p.join(c)
	select {
	case own.taken <- struct{}{}:
	case <-ctx.Done():
		p.leave(c, own)
		return nil, ctx.Err()
	}
	select {
	case p.all <- struct{}{}:
	case <-ctx.Done():
		<-own.taken
		p.leave(c, own)
		return nil, ctx.Err()
	}
	return func() { <-p.all; <-own.taken; p.leave(c, own) }, nil
}

func (p *limiter) join(c ownership.Cliente) *accountSlots {
	p.mu.Lock()
	defer p.mu.Unlock()
	own := p.by[c]
	if own == nil {
		own = &accountSlots{taken: make(chan struct{}, p.most)}
		p.by[c] = own
	}
	own.users++
	return own
}

func (p *limiter) leave(c ownership.Cliente, own *accountSlots) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if own.users--; own.users == 0 {
		delete(p.by, c)
	}
}
