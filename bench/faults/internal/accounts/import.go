package accounts

import (
	"context"
	"math/rand/v2"
	"strconv"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/quantile"
	"session-manager/node/ownership"
)

// importKilled kills imports at random times. After each, it restarts the other gateway and repeats the import. The
// account must be complete in exactly one of the two places.
func importKilled(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	rng := rand.New(rand.NewPCG(fx.Opts.Seed, 0))
	r.Record("seed", float64(fx.Opts.Seed), "")
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	next := harness.FirstAccount + ownership.Cliente(len(fx.Accounts))
	prepare := func() (*gateway, error) {
		g, err := newGateway(ctx, fx, next)
		next++
		if err != nil {
			return nil, err
		}
		return g, g.addRows(ctx, fx.Opts.Many)
	}
	g, err := prepare()
	if err != nil {
		return err
	}
	start := time.Now()
	if _, err := g.runImport(ctx, 0); err != nil {
		return err
	}
	fullDuration := time.Since(start)
	r.Record("duration of an uninterrupted import", harness.Millis(fullDuration), "ms")
	killed, stayedCount, both, missing := 0, 0, 0, 0
	for killed < fx.Opts.Rounds {
		if g, err = prepare(); err != nil {
			return err
		}
		after := time.Duration(1 + rng.Int64N(int64(fullDuration)))
		wasKilled, err := g.runImport(ctx, after)
		if err != nil {
			return err
		}
		stayed, err := g.restart(ctx)
		if err != nil {
			return err
		}
		fx.Opts.Logf("killed: %v, after %v; the other gateway still has the account: %v", wasKilled, after.Round(time.Millisecond), stayed)
		if wasKilled {
			killed++
		}
		if stayed {
			stayedCount++
		}
		if _, err := g.runImport(ctx, 0); err != nil {
			return err
		}
		if err := g.checkImported(ctx); err != nil {
			return err
		}
		stored, err := fx.Audit.Column(ctx,
			"SELECT count(*) FROM whatsmeow_message_secrets WHERE our_jid LIKE '"+g.number()+":%' AND chat_jid = 'chat'")
		if err != nil {
			return err
		}
		if stored[0] != strconv.Itoa(fx.Opts.Many) {
			missing++
		}
		if stayed, err = g.restart(ctx); err != nil {
			return err
		}
		if stayed {
			both++
		}
	}
	r.Record("imports killed", float64(killed), "")
	r.Record("accounts still at the source after the first attempt", float64(stayedCount), "")
	r.RequireZero("accounts at both gateways", both)
	r.RequireZero("accounts with missing rows", missing)
	stats, err := fx.Emulator.Stats(ctx)
	if err != nil {
		return err
	}
	r.RequireZero("messages resent", int(stats.Retries-fx.Baseline.Retries))
	r.RequireZero("conflicts with the other gateway", int(stats.Conflicts-fx.Baseline.Conflicts))
	return fx.Finish(ctx, r, l, 0, 2*time.Second, 0)
}

var largeImportDefaults = harness.Options{Clientes: 30, Rate: 20, Many: 300_000, For: 20 * time.Second}

// maxImportSlowdown is the factor by which an import may raise the p99 send latency of other accounts.
const maxImportSlowdown = 2

// importLarge compares the send latency of other accounts during a large import with that before and after.
func importLarge(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	g, err := newGateway(ctx, fx, harness.FirstAccount+ownership.Cliente(len(fx.Accounts)))
	if err != nil {
		return err
	}
	if err := g.addRows(ctx, fx.Opts.Many); err != nil {
		return err
	}
	l := fx.StartUsualLoad(ctx)
	defer l.Stop()
	if err := testkit.Sleep(ctx, fx.Opts.For); err != nil {
		return err
	}
	start := time.Now()
	if _, err := g.runImport(ctx, 0); err != nil {
		return err
	}
	ended := time.Now()
	if err := g.checkImported(ctx); err != nil {
		return err
	}
	if err := testkit.Sleep(ctx, fx.Opts.For); err != nil {
		return err
	}
	l.Stop()
	var during, outside []time.Duration
	for _, s := range l.Outgoing() {
		if s.Started.After(start) && s.Started.Before(ended) {
			during = append(during, s.Latency())
		} else {
			outside = append(outside, s.Latency())
		}
	}
	r.Record("rows", float64(fx.Opts.Many), "")
	r.Record("import duration", ended.Sub(start).Seconds(), "s")
	r.RecordDurations("send latency during the import", during, 0, 0, 0)
	r.RecordDurations("send latency without the import", outside, 0, 0, 0)
	r.AtMost("send latency p99 relative to no import", quantile.Ms(during, 0.99)/quantile.Ms(outside, 0.99), "x", maxImportSlowdown)
	return fx.Finish(ctx, r, l, 0, -1, 0)
}
