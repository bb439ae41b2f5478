package growth

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
)

// maxUsageGrowth limits the time of a report for ten times as many accounts.
const maxUsageGrowth = 12

// Usage measures GET /usage on two nodes, one of which has ten times as many accounts.
type Usage struct {
	Stores   []string `default:"sqlite,postgres" help:"Databases to measure."`
	Accounts int      `default:"1000" help:"Accounts of the smaller node."`
}

// Name implements [measure.Scenario].
func (u *Usage) Name() string { return "usage" }

// About implements [measure.Scenario].
func (u *Usage) About() string {
	return "Time to download a month's usage of all accounts by day, as the accounts grow tenfold."
}

// Run implements [measure.Scenario].
func (u *Usage) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	for i, store := range u.Stores {
		env.Step(i, len(u.Stores), store)
		if err := u.runOn(ctx, env, store, into); err != nil {
			return fmt.Errorf("%s: %w", store, err)
		}
	}
	into.Note("Each account has counts for 40 days, which are inserted in SQL. The smaller node's time is the mean of ten requests.")
	return nil
}

func (u *Usage) runOn(ctx context.Context, env measure.Env, store string, into *report.Scenario) (err error) {
	sizes := []int{u.Accounts, 10 * u.Accounts}
	today := time.Now().UTC()

	var clients []*testbed.Client
	for _, accounts := range sizes {
		var tb *testbed.Testbed
		if tb, err = testbed.Start(ctx, env, testbed.Config{Store: store, Nodes: 1, Standalone: true}); err != nil {
			return err
		}
		defer func() { err = tb.CloseAfter(err) }()

		if err := seedUsage(ctx, tb, accounts, today); err != nil {
			return err
		}
		clients = append(clients, tb.FirstClient())
	}

	path := "/usage?by=day&format=csv&since=" + today.AddDate(0, 0, -29).Format(time.DateOnly)
	var times [2][]float64
	for range env.Rounds {
		for i, accounts := range sizes {
			requests := slices.Max(sizes) / accounts
			start := time.Now()
			for range requests {
				file, err := clients[i].Do(http.MethodGet, path, 0, "", nil)
				if err != nil {
					return err
				}
				if rows := bytes.Count(file, []byte("\n")) - 1; rows != 30*accounts {
					return fmt.Errorf("got %d rows, want %d", rows, 30*accounts)
				}
			}
			times[i] = append(times[i], testbed.Millis(time.Since(start))/float64(requests))
		}
	}

	into.AtMost(maxUsageGrowth, store+": time relative to a tenth of the accounts", "x", testbed.Ratios(times[1], times[0])...)
	for i, accounts := range sizes {
		into.Record(fmt.Sprintf("%s: time for %d accounts", store, accounts), "ms", times[i]...)
	}
	return nil
}

// seedUsage inserts counts day by day, so that an account's rows are as scattered as real ones.
func seedUsage(ctx context.Context, tb *testbed.Testbed, accounts int, today time.Time) error {
	db, err := tb.OpenStore()
	if err != nil {
		return err
	}
	defer db.Close()

	_, err = db.ExecContext(ctx, `WITH RECURSIVE s (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM s WHERE n < $1)
		INSERT INTO usage_cursors (cliente, sequence) SELECT n, 0 FROM s`, accounts)

	const secondsPerDay = 24 * 60 * 60
	last := today.Unix() / secondsPerDay
	for day := last - 39; err == nil && day <= last; day++ {
		_, err = db.ExecContext(ctx, `INSERT INTO usage_days (cliente, day, deleted_at, ends_at, sent, sent_from_phone, received)
			SELECT cliente, $1, 0, $2, 120, 8, 150 FROM usage_cursors`, day, (day+1)*secondsPerDay*1e6)
	}
	return err
}
