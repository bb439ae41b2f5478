package sessions

import (
	"context"
	"errors"
	"fmt"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/releases"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/receiver"
)

// Thresholds, relative to a release that needs five statements for a received message.
const (
	maxPostgresReceiveCPU = 0.7
	minDistantReceiveRate = 1.8
	maxSQLiteReceiveCPU   = 0.75
)

// ReceiveCost measures the CPU and the database round trips that a received message costs.
type ReceiveCost struct {
	Clientes int           `default:"100" help:"Number of accounts in the CPU measurements."`
	Each     int           `default:"30" help:"Messages per account in a burst."`
	Rate     int           `default:"200" help:"Messages per second at a steady rate."`
	For      time.Duration `default:"6s" help:"Duration of the steady rate."`
	Distance time.Duration `default:"1.3ms" help:"Time added to each round trip to the distant database."`
	Alone    int           `default:"400" help:"Messages for the one account whose database is distant."`
}

// Name implements [measure.Scenario].
func (r *ReceiveCost) Name() string { return "receive-cost" }

// About implements [measure.Scenario].
func (r *ReceiveCost) About() string {
	return "CPU per received message with Postgres and SQLite, and one account's throughput with a distant database. Use --former to " +
		"compare with another release."
}

// Params implements [measure.Scenario].
func (r *ReceiveCost) Params() map[string]string {
	return map[string]string{"clientes": fmt.Sprint(r.Clientes), "each": fmt.Sprint(r.Each), "rate": fmt.Sprint(r.Rate),
		"for": r.For.String(), "distance": r.Distance.String(), "alone": fmt.Sprint(r.Alone)}
}

// Run implements [measure.Scenario].
func (r *ReceiveCost) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	o := *r
	if o.Rate <= 0 || o.Distance <= 0 {
		return errors.New("--receive-cost-rate and --receive-cost-distance must be positive")
	}
	if env.Quick {
		env.Rounds, o.Clientes, o.Each, o.For, o.Alone = 1, min(o.Clientes, 20), min(o.Each, 10), min(o.For, 2*time.Second), min(o.Alone, 100)
	}
	trial := func(name string, cfg testbed.Config, accounts int,
		work func(context.Context, *testbed.Accounts, releases.Record) error) releases.Trial {
		return releases.Trial{Name: name, Run: func(program string, record releases.Record) (err error) {
			cfg.Nodes, cfg.Program, cfg.Standalone, cfg.NodeArgs = 1, program, true, []string{cluster.AllowPrivate}
			tb, err := testbed.Start(ctx, env, cfg)
			if err != nil {
				return err
			}
			defer func() { err = tb.CloseAfter(err) }()
			a, err := tb.NewConversations(ctx, accounts)
			if err != nil {
				return err
			}
			if err := work(ctx, a, record); err != nil {
				return err
			}
			return tb.CheckReferee(ctx)
		}}
	}
	into.Note("Messages are texts with a message secret, in chats in which the account has replied before. A burst ends with the last " +
		"acknowledgement and has no webhook. At the steady rate, every message is also delivered to a webhook.")
	return releases.Compare(env, into,
		trial("Postgres", testbed.Config{Store: cluster.Postgres}, o.Clientes, o.postgres),
		trial("distant Postgres", testbed.Config{Store: cluster.Postgres, StoreDelay: o.Distance}, 1, o.distant),
		trial("SQLite", testbed.Config{Store: cluster.SQLite}, o.Clientes, o.sqlite))
}

func (r *ReceiveCost) postgres(ctx context.Context, a *testbed.Accounts, record releases.Record) error {
	var burst testbed.Samples
	if err := a.Receive(ctx, a.Count, r.Each, testbed.ProductOf, a.FirstNode().PID(), &burst); err != nil {
		return err
	}
	const prefix = "Postgres, burst: "
	record(releases.Figure{Name: prefix + "CPU per message including the database", Unit: "ms", RatioTarget: maxPostgresReceiveCPU},
		testbed.TotalCPU(burst)[0])
	record(releases.Figure{Name: prefix + "database CPU per message", Unit: "ms"}, burst.StoreCPU[0])
	record(releases.Figure{Name: prefix + "throughput", Unit: "1/s"}, burst.Rate[0])
	cpu, err := r.steadyCPU(ctx, a)
	record(releases.Figure{Name: fmt.Sprintf("Postgres, %d messages/s: CPU per message including the database", r.Rate), Unit: "ms"}, cpu)
	return err
}

func (r *ReceiveCost) distant(ctx context.Context, a *testbed.Accounts, record releases.Record) error {
	var burst testbed.Samples
	if err := a.Receive(ctx, 1, r.Alone, testbed.ProductOf, a.FirstNode().PID(), &burst); err != nil {
		return err
	}
	const prefix = "distant Postgres: "
	record(releases.Figure{Name: prefix + "throughput of one account", Unit: "1/s", HigherIsBetter: true, RatioTarget: minDistantReceiveRate},
		burst.Rate[0])
	added, err := a.AddedRoundTrip(ctx)
	record(releases.Figure{Name: prefix + "time added to a round trip", Unit: "ms"}, testbed.Millis(added))
	return err
}

func (r *ReceiveCost) sqlite(ctx context.Context, a *testbed.Accounts, record releases.Record) error {
	cpu, err := r.steadyCPU(ctx, a)
	record(releases.Figure{Name: fmt.Sprintf("SQLite, %d messages/s: CPU per message", r.Rate), Unit: "ms", RatioTarget: maxSQLiteReceiveCPU},
		cpu)
	return err
}

// steadyCPU returns the ms of CPU that the node and Postgres use per message, from the phone to a webhook.
func (r *ReceiveCost) steadyCPU(ctx context.Context, a *testbed.Accounts) (perMessage float64, err error) {
	err = a.WithWebhook(ctx, receiver.Behavior{}, func(hook *receiver.Receiver) error {
		endpoints := a.SharedEndpoint(hook)
		// An account's first delivery to a new webhook costs more.
		if _, err := endpoints.MeasureLatency(ctx, a.Count, time.Second); err != nil {
			return err
		}
		var delivered []float64
		nodeMS, storeMS, err := testbed.CPUDuring([]int{a.FirstNode().PID()}, a.PostgresPIDs(), func() (err error) {
			delivered, err = endpoints.MeasureLatency(ctx, r.Rate, r.For)
			return err
		})
		perMessage = (nodeMS + storeMS) / float64(len(delivered))
		return err
	})
	return perMessage, err
}
