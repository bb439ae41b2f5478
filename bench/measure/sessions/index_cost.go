package sessions

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/releases"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
)

// Thresholds, relative to a release without indexes of messages and words.
const (
	maxIndexCPU  = 1.15
	maxIndexSize = 1.35
)

// IndexCost measures what the indexes for chats and search add to the CPU and the disk space of a message.
type IndexCost struct {
	Clientes int           `default:"4" help:"Number of accounts."`
	Each     int           `default:"1024" help:"Messages that each account receives, and then sends."`
	Settle   time.Duration `default:"6s" help:"Pause after each burst, in which the search index catches up. Its CPU is counted."`
}

// Name implements [measure.Scenario].
func (c *IndexCost) Name() string { return "index-cost" }

// About implements [measure.Scenario].
func (c *IndexCost) About() string {
	return "CPU and disk space per received and sent message, including the indexes for chats and search. Use --former to compare with " +
		"another release."
}

// Params implements [measure.Scenario].
func (c *IndexCost) Params() map[string]string {
	return map[string]string{"clientes": fmt.Sprint(c.Clientes), "each": fmt.Sprint(c.Each), "settle": c.Settle.String()}
}

// Run implements [measure.Scenario].
func (c *IndexCost) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	o := *c
	if o.Clientes <= 0 || o.Each <= 0 {
		return errors.New("--index-cost-clientes and --index-cost-each must be positive")
	}
	if env.Quick {
		env.Rounds, o.Clientes = 1, 1
	}
	var trials []releases.Trial
	for _, store := range []string{cluster.SQLite, cluster.Postgres} {
		trials = append(trials, releases.Trial{Name: testbed.DatabaseName(store), Run: func(program string, record releases.Record) error {
			return o.measureStore(ctx, env, store, program, record)
		}})
	}
	into.Note("Each text has ten words from a vocabulary of 20,000, in which a word's frequency is about the inverse of its rank.")
	return releases.Compare(env, into, trials...)
}

func (c *IndexCost) measureStore(ctx context.Context, env measure.Env, store, program string, record releases.Record) (err error) {
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: store, Nodes: 1, Program: program, Standalone: true})
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	a, err := tb.NewConversations(ctx, c.Clientes)
	if err != nil {
		return err
	}
	a.Words = randomWords
	before, err := tb.DatabaseSize(ctx)
	if err != nil {
		return err
	}
	name, pid, count := testbed.DatabaseName(store), tb.FirstNode().PID(), float64(c.Clientes*c.Each)
	burst := func(kind string, work func(*testbed.Samples) error) error {
		var s testbed.Samples
		if err := work(&s); err != nil {
			return err
		}
		nodeMS, storeMS, err := testbed.CPUDuring([]int{pid}, tb.PostgresPIDs(), func() error { return testkit.Sleep(ctx, c.Settle) })
		record(releases.Figure{Name: name + ": CPU per " + kind + " message", Unit: "ms", RatioTarget: maxIndexCPU},
			testbed.TotalCPU(s)[0]+(nodeMS+storeMS)/count)
		return err
	}
	err = burst("received", func(s *testbed.Samples) error { return a.Receive(ctx, a.Count, c.Each, testbed.ProductOf, pid, s) })
	if err != nil {
		return err
	}
	if err := burst("sent", func(s *testbed.Samples) error { return a.SendTexts(ctx, a.Count, c.Each, s) }); err != nil {
		return err
	}
	after, err := tb.DatabaseSize(ctx)
	if err != nil {
		return err
	}
	record(releases.Figure{Name: name + ": disk space per message", Unit: "KB", RatioTarget: maxIndexSize},
		float64(after-before)/1024/(2*count))
	return tb.CheckReferee(ctx)
}

// randomWords returns the words of the i-th account's n-th text. They are the same in every run.
func randomWords(i, n int) string {
	rank := rand.NewZipf(rand.New(rand.NewPCG(uint64(i), uint64(n))), 1.01, 1, 20_000)
	var text strings.Builder
	for range 10 {
		fmt.Fprintf(&text, " word%d", rank.Uint64())
	}
	return text.String()
}
