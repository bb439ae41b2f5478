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

// Thresholds.
const (
	maxGroupsMemory        = 60  // MB above idle, on the owner
	maxGroupsQueries       = 5   // member queries to WhatsApp
	maxGroupsTextsSlowdown = 1.5 // relative to the p99 of texts without listing
)

const (
	groupsWriters = 8 // other accounts that send texts meanwhile
	listPath      = "/groups?limit=500"
)

// Groups measures the cost of listing the groups of an account that is in many large ones.
type Groups struct {
	Groups  int           `default:"500" help:"Number of groups the account belongs to."`
	Members int           `default:"500" help:"Members per group."`
	Rate    int           `default:"20" help:"Text messages per second sent by other accounts."`
	Lasts   time.Duration `default:"20s" help:"How long the other accounts send in each round."`
	Pause   time.Duration `default:"100ms" help:"Delay between page requests while the other accounts send."`
}

// Name implements [measure.Scenario].
func (o *Groups) Name() string { return "groups" }

// About implements [measure.Scenario].
func (o *Groups) About() string {
	return "Cost of reading all pages of GET /groups for an account in many large groups: memory on the owner, queries to WhatsApp, and " +
		"the send latency of other accounts."
}

// Run implements [measure.Scenario].
func (o *Groups) Run(ctx context.Context, env measure.Env, into *report.Scenario) (err error) {
	steps := 1 + 2*env.Rounds
	env.Step(0, steps, "creating accounts and groups")
	tb, err := testbed.Start(ctx, env, testbed.Config{Store: cluster.Postgres, Nodes: 1})
	if err != nil {
		return err
	}
	defer func() { err = tb.CloseAfter(err) }()
	if err := o.populate(ctx, tb); err != nil {
		return err
	}
	a, err := tb.NewAccounts(ctx, 1+groupsWriters)
	if err != nil {
		return err
	}
	if err := o.list(ctx, a, "", 0); err != nil { // warm up
		return err
	}
	var growth, took, cpu, lists, members, withoutMembers []float64
	for round := range env.Rounds {
		env.Step(1+round, steps, "listing groups")
		idle, err := a.SettleNodes(ctx)
		if err != nil {
			return err
		}
		var l, m float64
		start := time.Now()
		used, _, err := testbed.CPUDuring([]int{a.FirstNode().PID()}, nil, func() (err error) {
			l, m, err = groupQueries(ctx, a, func() error { return o.list(ctx, a, "", 0) })
			return err
		})
		if err != nil {
			return err
		}
		took, cpu = append(took, time.Since(start).Seconds()), append(cpu, used/1000)
		peak, err := testbed.PeakMemory(a.FirstNode().PID())
		if err != nil {
			return err
		}
		growth, lists, members = append(growth, peak-idle[0]), append(lists, l), append(members, m)
		l, m, err = groupQueries(ctx, a, func() error { return o.list(ctx, a, "&exclude=participants", 0) })
		if err != nil {
			return err
		}
		withoutMembers = append(withoutMembers, l+m)
	}
	var loaded, unloaded testbed.Latencies
	for round := range env.Rounds {
		env.Step(1+env.Rounds+round, steps, "sending messages with and without group listing")
		err := testbed.Alternate(round,
			func() error { return o.textsWithListing(ctx, a, &loaded) },
			func() error { return o.texts(ctx, a, &unloaded) })
		if err != nil {
			return err
		}
	}
	into.AtMost(maxGroupsMemory, "peak memory increase on the owner", "MB", growth...)
	into.AtMost(maxGroupsQueries, "WhatsApp queries for group members", "", members...)
	into.AtMost(1, "WhatsApp queries for the group list", "", lists...)
	into.AtMost(1, "WhatsApp queries when listing without members", "", withoutMembers...)
	into.AtMost(maxGroupsTextsSlowdown, "other accounts during listing: send latency p99 relative to no listing", "x",
		testbed.Ratios(loaded.P99, unloaded.P99)...)
	into.Record("time to read all pages", "s", took...)
	into.Record("owner CPU to read all pages", "s", cpu...)
	for i, side := range []string{"other accounts during listing", "other accounts without listing"} {
		p := []testbed.Latencies{loaded, unloaded}[i]
		into.Record(side+": median send latency", "ms", p.Median...)
		into.Record(side+": send latency p99", "ms", p.P99...)
	}
	into.Note("The memory increase is the kernel's VmHWM minus idle memory, which is measured after two garbage collections, once it has " +
		"stopped shrinking. During the latency test, one account reads all pages in a loop and pauses after each page.")
	return tb.CheckReferee(ctx)
}

// populate adds the first account to the groups before it is linked, so that it gets no notifications for them.
func (o *Groups) populate(ctx context.Context, tb *testbed.Testbed) error {
	numbers := []string{testbed.ProductOf(0)}
	for i := range o.Members - 1 {
		numbers = append(numbers, memberNumber(i))
	}
	var g errgroup.Group
	g.SetLimit(phoneConcurrency)
	for _, number := range numbers {
		g.Go(func() error { _, err := tb.Emulator.AddPhone(ctx, number, "Member"); return err })
	}
	if err := g.Wait(); err != nil {
		return err
	}
	for i := range o.Groups {
		if _, err := tb.Emulator.AddGroup(ctx, fmt.Sprintf("Group %d", i), numbers); err != nil {
			return err
		}
	}
	return nil
}

// nextCursor extracts the cursor of the next page.
var nextCursor = regexp.MustCompile(`"next_cursor":"([^"]+)"`)

// list reads all pages, pausing after each, and checks that no group or member is missing.
func (o *Groups) list(ctx context.Context, a *testbed.Accounts, query string, pause time.Duration) error {
	roles, cursor := 0, "&refresh=true"
	for cursor != "" {
		body, err := a.FirstClient().Do(http.MethodGet, listPath+query+cursor, 1, "", nil)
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
	want := o.Groups // each group has the account's own role
	if query == "" {
		want += o.Groups * o.Members
	}
	if roles != want {
		return fmt.Errorf("the list has %d groups and members, want %d", roles, want)
	}
	return nil
}

// groupQueries runs work, and returns how many group lists and individual groups were requested from WhatsApp.
func groupQueries(ctx context.Context, a *testbed.Accounts, work func() error) (lists, members float64, err error) {
	before, err := a.Emulator.Stats(ctx)
	if err != nil {
		return 0, 0, err
	}
	err = work()
	seen, err1 := a.Emulator.Events(ctx, before.LastEvent)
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

// textsWithListing has the other accounts send texts while the first one lists its groups.
func (o *Groups) textsWithListing(ctx context.Context, a *testbed.Accounts, into *testbed.Latencies) error {
	g, ctx := errgroup.WithContext(ctx)
	written := make(chan struct{})
	g.Go(func() error { defer close(written); return o.texts(ctx, a, into) })
	g.Go(func() error {
		for {
			if err := o.list(ctx, a, "", o.Pause); err != nil {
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

// texts has the other accounts send texts in turn.
func (o *Groups) texts(ctx context.Context, a *testbed.Accounts, into *testbed.Latencies) error {
	return a.SendPaced(ctx, o.Rate, o.Lasts, func(n int) int { return 1 + n%groupsWriters }, into)
}
