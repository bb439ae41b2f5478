package fence

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// ownerBatch is the maximum number of clientes in one statement.
const ownerBatch = 200

// WriteBatches writes the waiting entries of those accounts that are still owned, many accounts per statement. It returns
// the accounts whose entries must be retried. Ending an ownership waits only for the statement that includes it.
func WriteBatches[T any](
	db *database.Client, waiting map[*Guard]T, write func(ctx context.Context, owners []Owner, accounts map[*ownership.Hold]*Guard) error,
) (left []*Guard) {
	all := slices.SortedFunc(maps.Keys(waiting), func(x, y *Guard) int { return cmp.Compare(x.Hold.Cliente(), y.Hold.Cliente()) })
	for some := range slices.Chunk(all, ownerBatch) {
		left = append(left, writeBatch(db, some, write)...)
	}
	return left
}

func writeBatch(
	db *database.Client, some []*Guard, write func(ctx context.Context, owners []Owner, accounts map[*ownership.Hold]*Guard) error,
) (left []*Guard) {
	accounts := make(map[*ownership.Hold]*Guard, len(some))
	for _, g := range some {
		g.BeginWrite()
		defer g.EndWrite()
		if g.Hold.Context().Err() == nil {
			accounts[g.Hold] = g
		}
	}
	owners, release := PinTokens(accounts)
	defer release()
	if len(owners) == 0 {
		return nil
	}
	ctx, cancel := WhileOwned(db, slices.Collect(maps.Keys(accounts))...)
	defer cancel()
	if write(ctx, owners, accounts) == nil {
		return nil
	}
	for _, g := range some {
		if g.Hold.Context().Err() == nil {
			left = append(left, g)
		}
	}
	return left
}

const (
	// RetryDelay is the delay before a failed write is retried.
	RetryDelay = time.Second
	// lastWrite is how long a write may continue after the ownership of one of its clientes has ended.
	lastWrite = 300 * time.Millisecond
)

// WhileOwned returns a context for a write on behalf of several owners. It ends lastWrite after the first of their
// ownerships. Ending an ownership waits for the write, and must not wait for an unreachable database: the process would
// look like one that doesn't stop.
func WhileOwned(db *database.Client, holds ...*ownership.Hold) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithTimeout(context.Background(), db.Timeout)
	stops := make([]func() bool, len(holds))
	for i, h := range holds {
		stops[i] = context.AfterFunc(h.Context(), func() {
			select {
			case <-time.After(lastWrite):
				cancel()
			case <-ctx.Done():
			}
		})
	}
	return ctx, func() {
		for _, stop := range stops {
			stop()
		}
		cancel()
	}
}

// Owner is an ownership with the token that its writes carry.
type Owner struct {
	*ownership.Hold
	Pinned ownership.Token
}

// PinTokens returns the owners sorted by cliente, the order in which fences are locked. Their tokens don't change until
// release is called.
func PinTokens[T any](of map[*ownership.Hold]T) (owners []Owner, release func()) {
	holds := slices.SortedFunc(maps.Keys(of), func(x, y *ownership.Hold) int { return cmp.Compare(x.Cliente(), y.Cliente()) })
	var releases []func()
	for _, h := range holds {
		token, release := h.Steady()
		owners, releases = append(owners, Owner{h, token}), append(releases, release)
	}
	return owners, func() {
		for _, release := range releases {
			release()
		}
	}
}
