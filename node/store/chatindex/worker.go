package chatindex

import (
	"context"
	"math/rand/v2"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/ownership"
)

// queuedAccountsSQL reads the first accounts after $1 that have queued events.
const queuedAccountsSQL = "SELECT DISTINCT cliente FROM unindexed_events WHERE cliente > $1::bigint ORDER BY cliente LIMIT 1000"

const (
	// passInterval is the pause between two passes over the queue. It can be long, because readers catch up on their own.
	passInterval = 30 * time.Second
	// pauseFactor is how many times as long as a batch the pause after it is, which leaves most of the database's time to others.
	pauseFactor = 3
)

// Run indexes the queued events of all accounts until ctx ends. Every node runs it.
func (x *Index) Run(ctx context.Context) {
	for ctx.Err() == nil {
		x.runPass(ctx)
		sleep(ctx, passInterval)
	}
}

// runPass visits each account that has queued events. It leaves an account that fails to the next pass.
func (x *Index) runPass(ctx context.Context) {
	for after := ownership.Cliente(0); ; {
		accounts, err := x.queuedAccounts(ctx, after)
		if err != nil || len(accounts) == 0 {
			x.logFailure(ctx, after, err)
			return
		}
		after = accounts[len(accounts)-1]
		// Nodes that start together would otherwise all index the same events.
		rand.Shuffle(len(accounts), func(i, j int) { accounts[i], accounts[j] = accounts[j], accounts[i] })
		for _, c := range accounts {
			resumed := time.Now()
			_, err := x.backfill(ctx, c, func(int) bool {
				sleep(ctx, pauseFactor*time.Since(resumed))
				resumed = time.Now()
				return ctx.Err() == nil
			})
			x.logFailure(ctx, c, err)
			if sleep(ctx, pauseFactor*time.Since(resumed)); ctx.Err() != nil {
				return
			}
		}
	}
}

func (x *Index) queuedAccounts(ctx context.Context, after ownership.Cliente) ([]ownership.Cliente, error) {
	ctx, cancel := context.WithTimeout(ctx, x.db.Timeout)
	defer cancel()
	rows, err := x.db.Query(ctx, queuedAccountsSQL, int64(after))
	accounts, err := dbutil.NewRowIterWithError(rows, dbutil.ScanSingleColumn[ownership.Cliente], err).AsList()
	return accounts, x.db.WrapError(err)
}

// logFailure logs err unless it is nil or the node is stopping. The client limits the rate of these lines.
func (x *Index) logFailure(ctx context.Context, c ownership.Cliente, err error) {
	if err != nil && ctx.Err() == nil {
		x.db.LogFailure(c, err)
	}
}

func sleep(ctx context.Context, d time.Duration) {
	select {
	case <-time.After(d):
	case <-ctx.Done():
	}
}
