package claims

import (
	"cmp"
	"context"
	"slices"
	"time"

	"session-manager/node/ownership"
)

// Drain releases all accounts, at most rate per second (0: all at once), the least recently used first. It returns how many are
// left when ctx ends.
func (k *Keeper) Drain(ctx context.Context, rate int) (left int) {
	k.release(ctx, rate, ownership.ErrDraining, func(Session) bool { return true })
	return k.Count()
}

// HandOver is like Drain, but releases only the accounts that match selects. It calls match just before each release,
// with a nil session if none has started. It returns the number of released accounts.
func (k *Keeper) HandOver(ctx context.Context, rate int, match func(s Session) bool) (released int) {
	return k.release(ctx, rate, ownership.ErrHandedOver, match)
}

func (k *Keeper) release(ctx context.Context, rate int, cause error, match func(s Session) bool) int {
	var released []<-chan struct{}
	start := time.Now()
	for _, c := range k.LeastRecentlyUsed() {
		if s, _ := k.Peek(c); !match(s) {
			continue
		}
		if gone := k.Release(c, cause); gone != nil {
			released = append(released, gone)
		}
		if rate > 0 { // paced from start, so that a busy machine catches up
			select {
			case <-time.After(time.Until(start.Add(time.Duration(len(released)) * time.Second / time.Duration(rate)))):
			case <-ctx.Done():
			}
		}
		if ctx.Err() != nil {
			break
		}
	}
	for _, gone := range released {
		select {
		case <-gone:
		case <-ctx.Done():
			return len(released)
		}
	}
	return len(released)
}

// LeastRecentlyUsed returns all accounts, the least recently used first.
func (k *Keeper) LeastRecentlyUsed() []ownership.Cliente {
	type use struct {
		cliente ownership.Cliente
		at      time.Time
	}
	k.mu.Lock()
	uses := make([]use, 0, len(k.entries))
	for c, en := range k.entries {
		uses = append(uses, use{c, en.used})
	}
	k.mu.Unlock()
	slices.SortFunc(uses, func(a, b use) int { return cmp.Or(a.at.Compare(b.at), cmp.Compare(a.cliente, b.cliente)) })
	clientes := make([]ownership.Cliente, len(uses))
	for i, u := range uses {
		clientes[i] = u.cliente
	}
	return clientes
}
