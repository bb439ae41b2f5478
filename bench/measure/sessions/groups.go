package sessions

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"time"

	"golang.org/x/sync/errgroup"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/measure/testbed"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
)

// The bars.
const (
	barGroupsMemory  = 60  // MB more than idle, at the owner
	barGroupsQueries = 5   // to WhatsApp for members
	barGroupsTexts   = 1.5 // × the p99 of texts without lists
)

const (
	groupsWriters = 8 // accounts that write beside the one with the groups
	listPath      = "/groups?limit=500"
)

// Groups measures what it takes of a node to list the groups of an account that is in many large ones.
type Groups struct {
	Groups  int           `default:"500" help:"How many the account is in."`
	Members int           `default:"500" help:"Members of each."`
	Rate    int           `default:"20" help:"Texts a second, of other accounts."`
	Lasts   time.Duration `default:"20s" help:"How long these texts go on in a round."`
	Pause   time.Duration `default:"100ms" help:"What the caller does with a page before it reads the next, beside these texts."`
}

// Name returns groups.
func (o *Groups) Name() string { return "groups" }

// About says what it measures.
func (o *Groups) About() string {
	return "All pages of GET /groups of an account in many large groups: memory of its owner, queries to WhatsApp, and other accounts' texts."
}

// Params returns the scenario's sizes.
func (o *Groups) Params() map[string]string {
	return map[string]string{"groups": fmt.Sprint(o.Groups), "members": fmt.Sprint(o.Members), "rate": fmt.Sprint(o.Rate),
		"lasts": o.Lasts.String(), "pause": o.Pause.String()}
}

// Run measures.
func (o *Groups) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	steps := 1 + 2*env.Rounds
	env.Step(0, steps, "accounts and groups")
	a, err := testbed.Start(ctx, env, testbed.Config{Store: cluster.Postgres, Nodes: 1})
	if err != nil {
		return err
	}
	defer func() { err = a.CloseAfter(err) }()
	if err := o.populate(ctx, a); err != nil {
		return err
	}
	w, err := a.NewAccounts(ctx, 1+groupsWriters)
	if err != nil {
		return err
	}
	if err := o.list(ctx, w, "", 0); err != nil { // the first time, everything is asked for the first time
		return err
	}
	var more, took, cpu, lists, members, bare []float64
	for round := range env.Rounds {
		env.Step(1+round, steps, "lists")
		idle, err := w.SettleNodes(ctx)
		if err != nil {
			return err
		}
		var l, m float64
		begun := time.Now()
		used, _, err := testbed.CPUDuring([]int{w.FirstNode().PID()}, nil, func() (err error) {
			l, m, err = groupQueries(ctx, w, func() error { return o.list(ctx, w, "", 0) })
			return err
		})
		if err != nil {
			return err
		}
		took, cpu = append(took, time.Since(begun).Seconds()), append(cpu, used/1000)
		most, err := testbed.PeakMemory(w.FirstNode().PID())
		if err != nil {
			return err
		}
		more, lists, members = append(more, most-idle[0]), append(lists, l), append(members, m)
		l, m, err = groupQueries(ctx, w, func() error { return o.list(ctx, w, "&exclude=participants", 0) })
		if err != nil {
			return err
		}
		bare = append(bare, l+m)
	}
	var beside, alone testbed.Latencies
	for round := range env.Rounds {
		env.Step(1+env.Rounds+round, steps, "texts with and without lists")
		err := testbed.Alternate(round,
			func() error { return o.beside(ctx, w, &beside) },
			func() error { return o.texts(ctx, w, &alone) })
		if err != nil {
			return err
		}
	}
	into.AtMost(barGroupsMemory, "memory more than idle, at the owner", "MB", more...)
	into.AtMost(barGroupsQueries, "queries for members", "", members...)
	into.AtMost(1, "queries for groups", "", lists...)
	into.AtMost(1, "queries of a list without members", "", bare...)
	into.AtMost(barGroupsTexts, "texts beside lists, against without: p99", "x", testbed.Ratios(beside.P99, alone.P99)...)
	into.Tell("until all pages were read", "s", took...)
	into.Tell("the owner's CPU for them", "s", cpu...)
	for i, who := range []string{"texts beside lists", "texts without lists"} {
		p := []testbed.Latencies{beside, alone}[i]
		into.Tell(who+", median", "ms", p.Median...)
		into.Tell(who+", p99", "ms", p.P99...)
	}
	into.Note("Idle is after two collections of garbage, and once the memory shrinks no more. The most is the kernel's VmHWM. Beside the " +
		"texts, an account reads all pages again and again, with a pause after each.")
	return a.CheckReferee(ctx)
}

// populate puts the first cliente into groups before it is linked, or else it would get a notice of each.
func (o *Groups) populate(ctx context.Context, a *testbed.Testbed) error {
	numbers := []string{testbed.ProductOf(0)}
	for i := range o.Members - 1 {
		numbers = append(numbers, memberNumber(i))
	}
	var g errgroup.Group
	g.SetLimit(phonesAtOnce)
	for _, number := range numbers {
		g.Go(func() error { _, err := a.Emulator.AddPhone(ctx, number, "Member"); return err })
	}
	if err := g.Wait(); err != nil {
		return err
	}
	for i := range o.Groups {
		if _, err := a.Emulator.AddGroup(ctx, fmt.Sprintf("Group %d", i), numbers); err != nil {
			return err
		}
	}
	return nil
}

// nextCursor finds where the next page begins.
var nextCursor = regexp.MustCompile(`"next_cursor":"([^"]+)"`)

// list reads all pages, with a pause after each, and checks that nobody is missing.
func (o *Groups) list(ctx context.Context, w *testbed.Accounts, more string, pause time.Duration) error {
	roles, cursor := 0, "&refresh=true"
	for cursor != "" {
		body, err := w.Caller().Do(http.MethodGet, listPath+more+cursor, 1, "", nil)
		if err != nil {
			return err
		}
		roles += bytes.Count(body, []byte(`"role":`))
		if cursor = ""; nextCursor.Match(body) {
			cursor = "&cursor=" + string(nextCursor.FindSubmatch(body)[1])
		}
		if err := testkit.Sleep(ctx, pause); err != nil {
			return err
		}
	}
	want := o.Groups // each has the account's own
	if more == "" {
		want += o.Groups * o.Members
	}
	if roles != want {
		return fmt.Errorf("the list has %d groups and members, want %d", roles, want)
	}
	return nil
}

// groupQueries returns how many lists of groups, and how many groups with their members, WhatsApp is asked for during work.
func groupQueries(ctx context.Context, w *testbed.Accounts, work func() error) (lists, members float64, err error) {
	before, err := w.Emulator.Stats(ctx)
	if err != nil {
		return 0, 0, err
	}
	err = work()
	seen, err1 := w.Emulator.Events(ctx, before.LastEvent)
	for _, e := range seen {
		switch {
		case e.Kind != referee.KindGroupsAsked:
		case e.Detail == "participating":
			lists++
		default:
			members++
		}
	}
	return lists, members, errors.Join(err, err1)
}

// beside has accounts write while another one reads its groups.
func (o *Groups) beside(ctx context.Context, w *testbed.Accounts, into *testbed.Latencies) error {
	g, ctx := errgroup.WithContext(ctx)
	written := make(chan struct{})
	g.Go(func() error { defer close(written); return o.texts(ctx, w, into) })
	g.Go(func() error {
		for {
			if err := o.list(ctx, w, "", o.Pause); err != nil {
				return err
			}
			select {
			case <-written:
				return nil
			default:
			}
		}
	})
	return g.Wait()
}

// texts has the other accounts write in turn.
func (o *Groups) texts(ctx context.Context, w *testbed.Accounts, into *testbed.Latencies) error {
	return w.SendPaced(ctx, o.Rate, o.Lasts, func(n int) int { return 1 + n%groupsWriters }, into)
}
