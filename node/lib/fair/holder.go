package fair

import "context"

// Holder identifies whose shares a reservation counts against. Either field may be zero. The zero Holder is limited only by the
// size of the pool.
type Holder struct {
	Key     string // the name of an API key
	Account int64
}

// tenant returns the holder that stands for all accounts of h's key, or h if it has no key.
func (h Holder) tenant() Holder {
	if h.Key != "" {
		h.Account = 0
	}
	return h
}

type holderKey struct{}

// WithHolder returns a context that carries h to the pools that a request uses.
func WithHolder(ctx context.Context, h Holder) context.Context {
	return context.WithValue(ctx, holderKey{}, h)
}

// HolderOf returns the holder that ctx carries, or the zero Holder.
func HolderOf(ctx context.Context) Holder {
	h, _ := ctx.Value(holderKey{}).(Holder)
	return h
}
