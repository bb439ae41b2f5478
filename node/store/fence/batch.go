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

// maxOwnersPerBatch is the maximum number of accounts in one statement.
const maxOwnersPerBatch = 200

// WriteBatches writes the pending entries of those accounts that are still owned, many accounts per statement. It
// returns the accounts whose entries must be retried. Ending an ownership waits only for the statement that includes
// it.
func WriteBatches[T any](
	db *database.Client, pending map[*Guard]T, write func(ctx context.Context, owners []Owner, accounts map[*ownership.Hold]*Guard) error,
) (retry []*Guard) {
	all := slices.SortedFunc(maps.Keys(pending), func(x, y *Guard) int { return cmp.Compare(x.Hold.Cliente(), y.Hold.Cliente()) })
	for batch := range slices.Chunk(all, maxOwnersPerBatch) {
		retry = append(retry, writeBatch(db, batch, write)...)
	}
	return retry
}

func writeBatch(
	db *database.Client, batch []*Guard, write func(ctx context.Context, owners []Owner, accounts map[*ownership.Hold]*Guard) error,
) (retry []*Guard) {
	accounts := make(map[*ownership.Hold]*Guard, len(batch))
	for _, g := range batch {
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
	for _, g := range batch {
		if g.Hold.Context().Err() == nil {
			retry = append(retry, g)
		}
	}
	return retry
}

const (
	// RetryDelay is the delay before a failed write is retried.
	RetryDelay = time.Second
	// writeGrace is how long a write may continue after the ownership of one of its accounts has ended.
	writeGrace = 300 * time.Millisecond
)

// WhileOwned returns a context for a write on behalf of several owners. The context ends writeGrace after the first of
// their ownerships does. Ending an ownership waits for the write, so without this limit an unreachable database would
// make the process appear stuck.
func WhileOwned(db *database.Client, holds ...*ownership.Hold) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithTimeout(context.Background(), db.Timeout)
	stops := make([]func() bool, len(holds))
	for i, h := range holds {
		stops[i] = context.AfterFunc(h.Context(), func() {
			select {
			case <-time.After(writeGrace):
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

// PinTokens returns the owners sorted by account, the order in which fences are locked. Their tokens don't change until
// release is called.
func PinTokens[T any](byHold map[*ownership.Hold]T) (owners []Owner, release func()) {
	holds := slices.SortedFunc(maps.Keys(byHold), func(x, y *ownership.Hold) int { return cmp.Compare(x.Cliente(), y.Cliente()) })
	var releases []func()
	for _, h := range holds {
		token, release := h.PinToken()
		owners, releases = append(owners, Owner{h, token}), append(releases, release)
	}
	return owners, func() {
		for _, release := range releases {
			release()
		}
	}
}

// EndFenced ends the ownerships whose fences hold another token. It returns errors untranslated.
func EndFenced(ctx context.Context, db *database.Client, owners []Owner) error {
	clientes := make([]int64, len(owners))
	for i, o := range owners {
		clientes[i] = int64(o.Cliente())
	}

	rows, err := db.Query(ctx, "SELECT cliente, generation, revision FROM fences WHERE cliente = ANY ($1::bigint[])", clientes)
	if err != nil {
		return err
	}
	defer rows.Close()

	tokens := make(map[ownership.Cliente]ownership.Token, len(owners))
	for rows.Next() {
		var c ownership.Cliente
		var token ownership.Token
		if err := rows.Scan(&c, &token.Generation, &token.Revision); err != nil {
			return err
		}
		tokens[c] = token
	}
	if err := rows.Err(); err != nil {
		return err
	}

	for _, o := range owners {
		if tokens[o.Cliente()] != o.Pinned {
			o.End(ownership.ErrFenced)
		}
	}
	return nil
}
