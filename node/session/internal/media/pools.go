package media

import (
	"context"
	"runtime"

	"session-manager/node/account"
	"session-manager/node/lib/fair"
	"session-manager/node/media/convert"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/conn"
)

// Limits on concurrent transfers, per node and per account.
const (
	maxUploads, MaxUploadsPerAccount     = conn.MaxUploads, 8
	maxDownloads, maxDownloadsPerAccount = 16, 6
	// A fetch from a caller's URL keeps its slot until the file is uploaded, so that fetched files can't pile up in the spool. There are
	// enough slots to keep all uploads busy.
	maxFetches, maxFetchesPerAccount = 48, MaxUploadsPerAccount
)

// newLanes returns the limits on concurrent converters. Each uses one CPU and up to a few hundred megabytes, so the lanes are too small for
// a reserve. Tenants take turns instead.
func newLanes() map[convert.Lane]*fair.Pool {
	half := int64(runtime.GOMAXPROCS(0) / 2)
	return map[convert.Lane]*fair.Pool{
		convert.Quick:     fair.NewPool(min(max(half, 2), 4)).WithoutReserve(),
		convert.LongAudio: fair.NewPool(1).WithoutReserve(),
		convert.Video:     fair.NewPool(min(max(half, 1), 4)).WithoutReserve(),
	}
}

// withAccount returns a context whose work counts against an account, and against the API key that ctx carries, if any.
func withAccount(ctx context.Context, c ownership.Cliente) context.Context {
	return fair.WithHolder(ctx, fair.Holder{Key: fair.HolderOf(ctx).Key, Account: int64(c)})
}

// acquire waits for one slot of a pool on behalf of the context's holder. It fails with ErrMediaBusy when ctx ends.
func acquire(ctx context.Context, pool *fair.Pool) (release func(), err error) {
	h := fair.HolderOf(ctx)
	if pool.Acquire(ctx, h, 1) != nil {
		return nil, account.ErrMediaBusy
	}
	return func() { pool.Release(h, 1) }, nil
}
