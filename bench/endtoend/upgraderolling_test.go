package endtoend_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/getkin/kin-openapi/routers"

	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/bench/testkit/workload"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// rollingFlags are the flags that only the nodes of this tree get.
var rollingFlags = []string{"--keep-rollback"}

// This tree runs beside release 1.2 while the features of 1.1 and 1.2 are in use, and rolls back to it.
func TestRollingUpgradeFromRelease12AndBack(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startForRolling(t, release12, startTranscriber(t).flag)
	checks := f.prepareFeatures(usedBeside11)
	finishTraffic := f.startTraffic()

	f.rollBackAndForth(checks)

	finishTraffic()
	f.wantNoViolations(0)
}

// This tree runs beside release 1.1 while the features of 1.1 are in use, and rolls back to it.
func TestRollingUpgradeFromRelease11AndBack(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startForRolling(t, release11, startTranscriber(t).flag)
	checks := f.prepareFeatures(usedBeside11)
	finishTraffic := f.startTraffic()

	f.rollBackAndForth(checks)
	f.endRollback(object{"transcribe_minutes_per_day": 5}, `"possible":false,"release":"1.1"`)

	finishTraffic()
	f.wantNoViolations(0)
}

// Beside release 1.0, the version rule rejects the features of 1.1.
func TestRollingUpgradeFromRelease10AndBack(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startForRolling(t, release10)
	checks := f.prepareFeatures(unknownTo10)
	finishTraffic := f.startTraffic()

	f.rollBackAndForth(checks)
	f.endRollback(object{"suspended": true}, `"possible":true,"release":"1.1"`)

	finishTraffic()
	f.wantNoViolations(0)
}

// prepareFeatures calls the rows for one release and then rollingFeatures, and returns their checks.
func (f *rollingFixture) prepareFeatures(ofRelease []rollingFeature) (checks []func(*cluster.Node)) {
	for _, prepare := range slices.Concat(ofRelease, rollingFeatures) {
		checks = append(checks, prepare(f))
	}
	return checks
}

// rollBackAndForth upgrades the nodes, rolls them back and upgrades them again, one at a time. It runs the checks after each restart.
func (f *rollingFixture) rollBackAndForth(checks []func(*cluster.Node)) {
	for _, upgrade := range []bool{true, false, true} {
		for _, restarted := range f.Nodes() {
			f.roll(restarted, upgrade)

			for _, n := range f.Nodes() {
				for _, check := range checks {
					check(n)
				}
			}
		}
	}

	f.wantNoNodeImpaired()
}

// endRollback checks that without --keep-rollback, a plan that the old release would misread waits only for that release's last node.
func (f *rollingFixture) endRollback(plan object, wantRollback string) {
	nodes := f.Nodes()
	f.roll(nodes[0], false)
	for _, n := range nodes[1:] {
		n.SetExtraArgs()
		f.switchProgram(n, currentProgram(f.t))
	}

	if text := f.mustDo(nodes[1], "PATCH", "/session/plan", f.accounts[0], plan, 503, nil); !strings.Contains(text, "UPGRADE_INCOMPLETE") {
		f.t.Errorf("%v beside the old release: %s", plan, text)
	}

	f.switchProgram(nodes[0], currentProgram(f.t))
	f.mustDo(nodes[1], "PATCH", "/session/plan", f.accounts[0], plan, 200, nil)
	f.waitBodyAt(nodes[1], "/cluster", wantRollback)
}

// rollingFixture is a cluster whose nodes run either an old release or this tree. The features use the first account, and the traffic uses
// the others.
type rollingFixture struct {
	*fixture
	isUpgraded map[*cluster.Node]bool
	oldRelease string         // a commit
	oldAPI     routers.Router // the OpenAPI document of oldRelease
}

// startForRolling starts three nodes of a release. They keep the flags through all restarts.
func startForRolling(t *testing.T, release string, flags ...string) *rollingFixture {
	o := cluster.Options{Nodes: 3, Store: cluster.Postgres, FewPrekeys: true, NodeArgs: append(flags, cluster.AllowPrivate)}
	f := startClusterWith(t, 7, o, buildRelease(t, release))
	return &rollingFixture{fixture: f, isUpgraded: make(map[*cluster.Node]bool), oldRelease: release, oldAPI: f.loadAPIOf(release)}
}

// roll restarts a node with this tree or with the old release. It then moves the first account and a third of the others there, so that
// every restart hands accounts over in both directions.
func (f *rollingFixture) roll(n *cluster.Node, upgrade bool) {
	f.t.Logf("restarting %s, upgraded: %t", n.Name(), upgrade)
	if upgrade {
		n.SetExtraArgs(rollingFlags...)
		f.switchProgram(n, currentProgram(f.t))
	} else {
		n.SetExtraArgs()
		f.switchProgram(n, buildRelease(f.t, f.oldRelease))
	}
	f.isUpgraded[n] = upgrade
	f.must(waitForRing(waitCtx(f.t), f.Cluster))

	for i, c := range f.accounts {
		if i == 0 || f.Nodes()[i%len(f.Nodes())] == n {
			f.request(n, "PUT", "/owners/"+c.String()+"/target", object{"node": n.Name()}, 200)
			testwait.Eventually(f.t, "account "+c.String()+" to move", func() bool { return f.owner(c) == n })
		}
		_, err := f.Client().WaitReady(waitCtx(f.t), c)
		f.must(err)
	}
}

// startTraffic starts direct sends, outbox items, and incoming messages for a webhook. finish stops them, and checks that each message has
// arrived once.
func (f *rollingFixture) startTraffic() (finish func()) {
	const interval = 100 * time.Millisecond
	hook := f.withWebhook()
	customer := f.addPhone("Eva")
	text := func(_ ownership.Cliente, n int) workload.Message {
		return workload.Message{Phone: customer, Text: fmt.Sprint("text ", n)}
	}

	load := workload.New(workload.Config{
		Accounts: f.accounts[1:], Client: func() *cluster.Client { return f.Client() }, Phones: f.Emulator,
		Outgoing: text, OutgoingEvery: interval,
		Incoming: text, IncomingEvery: interval,
	})
	load.Start(f.t.Context())
	f.t.Cleanup(load.Stop)
	stopEnqueuing := f.startEnqueuing(customer, interval)

	return func() {
		load.Stop()
		items := stopEnqueuing()
		f.must(errors.Join(load.Errors()...))
		f.t.Logf("%d direct sends, %d outbox items, %d incoming messages", len(load.Outgoing()), len(items), len(load.Incoming()))

		outgoing := append(load.Outgoing(), items...)
		for _, m := range outgoing {
			f.must(m.Err)
		}
		findings, err := workload.CheckPhones(testCtx(f.t), f.Emulator, []string{customer}, outgoing, testwait.Timeout)
		f.must(errors.Join(err, findings.Err()))

		for _, m := range load.Incoming() {
			hook.written[m.Account] = append(hook.written[m.Account], m.ID)
		}
		hook.waitDelivered()
		if repeated := hook.Findings().Repeated; repeated > 0 {
			f.t.Errorf("the webhook got %d events twice", repeated)
		}
	}
}

// startEnqueuing adds an outbox item at each interval, and retries it under its key. stop returns the items.
func (f *rollingFixture) startEnqueuing(to string, interval time.Duration) (stop func() []workload.Message) {
	accounts := f.accounts[1:]
	for _, c := range accounts {
		f.must(f.Client().PatchSettings(waitCtx(f.t), c, object{"outbox_pace_ms": 0}))
	}

	var items []workload.Message
	enqueue := func(n int) {
		ctx, cancel := context.WithTimeout(f.t.Context(), testwait.Timeout)
		defer cancel()

		m := workload.Message{Account: accounts[n%len(accounts)], Phone: to, Text: fmt.Sprint("item-", n)}
		m.Err = testkit.Await(ctx, m.Text+" to be accepted", func(ctx context.Context) (bool, string, error) {
			item, err := f.Client().Enqueue(ctx, m.Account, cluster.OutboxMessage{To: to, Text: m.Text, Key: m.Text})
			m.ID = item.ID
			return err == nil, fmt.Sprint(err), nil
		})
		items = append(items, m)
	}

	pacing, cancel := context.WithCancel(f.t.Context())
	var running sync.WaitGroup
	running.Go(func() { workload.Pace(pacing, interval, enqueue) })
	f.t.Cleanup(running.Wait)

	return func() []workload.Message {
		cancel()
		running.Wait()
		return items
	}
}
