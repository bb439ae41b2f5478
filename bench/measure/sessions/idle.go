package sessions

import (
	"context"
	"fmt"
	"time"

	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
)

// The bars.
const (
	barSession     = 1.15 // × bare whatsmeow's memory per session
	barSessionKB   = 130
	barResidentGB  = 1.6 // of one node with 10,000 sessions
	barCores       = 0.3
	sessionsOfKB   = 5_000
	sessionsOfNode = 10_000
)

// Idle measures what a connected session costs that has nothing to do.
type Idle struct {
	Store    string        `default:"postgres" enum:"sqlite,postgres" help:"Kind of store."`
	Sessions int           `default:"5000" help:"Sessions of both sides."`
	Most     int           `default:"10000" help:"Sessions of one node alone. 0: none."`
	Watch    time.Duration `default:"30s" help:"How long the CPU is watched: a session's keep-alive comes every 20 to 30 s."`
}

// Name returns idle.
func (i *Idle) Name() string { return "idle" }

// About says what it measures.
func (i *Idle) About() string {
	return "Memory, goroutines and CPU of idle connected sessions, against bare whatsmeow in one process; and of a node with very many."
}

// Params returns the scenario's sizes.
func (i *Idle) Params() map[string]string {
	return map[string]string{"store": i.Store, "sessions": fmt.Sprint(i.Sessions), "most": fmt.Sprint(i.Most), "watch": i.Watch.String()}
}

// idleRounds are enough: the figures are sums over thousands.
const idleRounds = 3

// Run measures.
func (i *Idle) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	o, rounds := *i, min(env.Rounds, idleRounds)
	if env.Quick {
		rounds, o.Sessions, o.Watch = 1, min(o.Sessions, 300), min(o.Watch, time.Second)
		if o.Most > 2*o.Sessions {
			o.Most = 0 // very many are not started in a hurry
		}
	}
	step := func(n int, what string) { env.Step(n, 2*rounds+3, what) }
	step(0, "processes without sessions")
	a, err := testbed.Start(ctx, env, testbed.Config{Store: o.Store, Nodes: 1})
	if err != nil {
		return err
	}
	defer func() { err = a.CloseAfter(err) }()
	emptyNode, err := a.SettledMemory(ctx, a.FirstNode().PID(), testbed.CollectNode(a.FirstNode()))
	if err != nil {
		return err
	}
	emptyRival, err := a.SettledMemory(ctx, a.Rival.PID(), a.Rival.Collect)
	if err != nil {
		return err
	}
	step(1, "accounts")
	if err := a.SeedRival(ctx, 1, o.Sessions); err != nil {
		return err
	}
	if err := a.SeedAccounts(ctx, 1, o.Sessions); err != nil {
		return err
	}
	var product, bare []testbed.Usage
	for round := range rounds {
		at := 2 + 2*round
		err := testbed.Alternate(round,
			func() error {
				step(at+round%2, fmt.Sprintf("session-manager, round %d", round+1))
				now, err := a.IdleNode(ctx, o.Sessions, o.Watch)
				product = append(product, now.Less(emptyNode))
				return err
			},
			func() error {
				step(at+1-round%2, fmt.Sprintf("bare whatsmeow, round %d", round+1))
				now, err := a.IdleRival(ctx, o.Watch)
				bare = append(bare, now.Less(emptyRival))
				return err
			})
		if err != nil {
			return err
		}
	}
	o.tell(into, product, bare, emptyNode, emptyRival)
	memory := testbed.NewChart("idle-memory.svg", "Memory of an idle session", "KB")
	memory.Add(fmt.Sprintf("%d sessions, %s", o.Sessions, o.Store), each(product, testbed.Usage.PerSession),
		each(bare, testbed.Usage.PerSession))
	memory.AddTo(into)
	into.Notes = append(into.Notes,
		"Memory is what is resident after two garbage collections, once it shrinks no more; what the same process holds without a session "+
			"is taken off and told by itself. Nothing else is forced out of either.")
	if o.Most > o.Sessions {
		step(2+2*rounds, "very many sessions")
		a.Rival.Kill()
		if err := a.SeedAccounts(ctx, testbed.AccountIDs(o.Sessions + 1)[o.Sessions], o.Most-o.Sessions); err != nil {
			return err
		}
		many, err := a.IdleNode(ctx, o.Most, o.Watch)
		if err != nil {
			return err
		}
		o.tellMany(into, many)
	}
	return a.CheckReferee(ctx)
}

// each returns one figure of every round.
func each(rounds []testbed.Usage, figure func(testbed.Usage) float64) []float64 {
	var values []float64
	for _, r := range rounds {
		values = append(values, figure(r))
	}
	return values
}
