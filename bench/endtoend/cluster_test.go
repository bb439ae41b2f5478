package endtoend_test

import (
	"fmt"
	"strings"
	"syscall"
	"testing"
	"time"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/ownership"
)

func TestRequestsAtAnyNodeReachTheOwner(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 3, cluster.Options{Nodes: 3, Store: cluster.Postgres})
	for _, c := range f.accounts {
		owner := f.owner(c)
		epochs := make(map[string]bool)
		for _, n := range f.Nodes() {
			s, err := n.Client().Status(waitCtx(t), c)
			if err != nil || s.State != "READY" || s.Owner != owner.Name() {
				t.Errorf("account %s at %s: got %+v, %v; want READY at %s", c, n.Name(), s, err, owner.Name())
			}
			epochs[s.Epoch] = true
			text := "through " + n.Name()
			if sent := f.send(n.Client(), c, text); sent.Owner != owner.Name() {
				t.Errorf("account %s: the text %s was sent by %s, want %s", c, text, sent.Owner, owner.Name())
			}
			f.waitShownOnce(c, text)
		}
		if len(epochs) != 1 || epochs[""] {
			t.Errorf("account %s: got epochs %v, want one", c, epochs)
		}
		f.waitAcked(c, f.sendInbound(c, "hola"))
	}
	info, err := f.Client().ClusterInfo(waitCtx(t))
	f.must(err)
	owned := 0
	for _, n := range info.Nodes {
		owned += n.Owned
	}
	if len(info.Nodes) != 3 || owned != 3 {
		t.Errorf("/cluster: got %+v, want 3 nodes that own 3 accounts", info)
	}
	f.wantNoViolations(0)
}

// The current owner of an account is killed and restarted three times.
func TestKilledOwnerLosesNoMessage(t *testing.T) {
	t.Parallel()
	if !strings.HasPrefix(quickFailoverTest, t.Name()+"/") {
		t.Fatal("quickFailoverTest must name this test, or the quick tier has no failover")
	}

	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			f := startCluster(t, 6, cluster.Options{Nodes: 3, Store: store})
			for round := range 3 {
				f.killOwner(f.accounts[0], round)
			}
			f.wantNoViolations(0)
		})
	}
}

// killOwner kills and restarts the owner of an account while messages flow both ways, and checks that each arrives
// once.
func (f *fixture) killOwner(c ownership.Cliente, round int) {
	f.t.Helper()
	text := func(when string) string { return fmt.Sprintf("%s kill %d", when, round) }
	victim := f.owner(c)
	owned := f.ownedBy(victim)
	survivors := f.Client(victim)
	before := f.send(survivors, c, text("before"))

	type outcome struct {
		sent cluster.Sent
		err  error
	}
	inFlight := make(chan outcome, 1)
	ctx := testCtx(f.t)
	go func() {
		sent, _, err := survivors.SendUntil(ctx, c, f.message(c, text("during")))
		inFlight <- outcome{sent, err}
	}()
	victim.Kill()
	incoming := f.sendInbound(c, text("while dead at"))
	f.waitFailover(owned, victim)
	f.waitAcked(c, incoming)
	during := <-inFlight
	f.must(during.err)

	// A retry with the same key returns the original message.
	for when, first := range map[string]cluster.Sent{"before": before, "during": during.sent} {
		if again := f.send(survivors, c, text(when)); again.MessageID != first.MessageID {
			f.t.Errorf("key of %q: got ID %s before the failover and %s after it", text(when), first.MessageID, again.MessageID)
		}
	}
	f.send(survivors, c, text("after"))
	f.waitShownOnce(c, text("before"), text("during"), text("after"))
	f.must(victim.Restart(waitCtx(f.t)))
	f.must(victim.Client().WaitMember(waitCtx(f.t), victim.Name(), true))
}

// On SIGTERM, a node hands over its accounts and then exits with code 0.
func TestTerminatedOwnerHandsOver(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 4, cluster.Options{Nodes: 3, Store: cluster.Postgres, NodeArgs: []string{drainGrace, "3s"}})
	victim := f.owner(f.accounts[0])
	owned := f.ownedBy(victim)
	f.must(victim.Signal(syscall.SIGTERM))
	f.waitFailover(owned, victim)
	if code, err := victim.Wait(waitCtx(t)); code != 0 || err != nil {
		t.Errorf("exit code %d, %v", code, err)
	}
	for _, c := range owned {
		f.send(f.Client(), c, "after the move")
		f.waitShownOnce(c, "after the move")
		f.waitAcked(c, f.sendInbound(c, "hola"))
	}
	f.wantNoViolations(0)
}

// After a single node without etcd restarts, every paired account reconnects automatically.
func TestSingleNodeRestarts(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 4, cluster.Options{Nodes: 1, Embedded: true})
	n := f.Nodes()[0]
	for round, stop := range []struct {
		name string
		end  func()
	}{
		{"SIGTERM", func() {
			if code, err := n.Terminate(waitCtx(t)); code != 0 || err != nil {
				t.Errorf("exit code %d, %v", code, err)
			}
		}},
		{"SIGKILL", n.Kill},
	} {
		stop.end()
		ids := make(map[ownership.Cliente]string)
		for _, c := range f.accounts {
			ids[c] = f.sendInbound(c, "hola after "+stop.name)
		}
		start := time.Now()
		f.must(n.Start(waitCtx(t)))
		// No request has named these accounts yet, so the receipt proves that they started automatically.
		for c, id := range ids {
			f.waitAcked(c, id)
		}
		t.Logf("%s: all accounts connected %v after the start", stop.name, time.Since(start).Round(time.Millisecond))
		for _, c := range f.accounts {
			_, err := n.Client().WaitReady(waitCtx(t), c) // queued messages may be acknowledged before the session is READY
			f.must(err)
			f.send(n.Client(), c, "after "+stop.name)
			f.waitShownOnce(c, "after "+stop.name)
		}
		devices, err := f.Emulator.Devices(waitCtx(t))
		f.must(err)
		for _, d := range devices {
			if d.Logins != round+2 {
				t.Errorf("device %s: %d logins after %d restarts", d.Device, d.Logins, round+1)
			}
		}
	}
	f.wantNoViolations(0)
}
