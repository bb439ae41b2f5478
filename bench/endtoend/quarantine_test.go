package endtoend_test

import (
	"context"
	"encoding/json"
	"fmt"
	"path/filepath"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// poison queues a stanza that makes one of whatsmeow's goroutines panic. WhatsApp delivers it again at every login,
// because no process survives to acknowledge it.
func (f *fixture) poison(c ownership.Cliente) {
	f.t.Helper()
	_, err := f.Emulator.SendStanza(waitCtx(f.t), server.RawStanza{Number: cluster.NumberOf(c), Queue: true, Node: stanza.Raw{
		Tag: "iq", Attrs: map[string]any{"type": "set", "from": "jid:s.whatsapp.net"},
		Content: json.RawMessage(`[{"tag":"pair-success"}]`),
	}})
	f.must(err)
}

// A stanza that crashes whatsmeow kills at most two nodes. Its account is quarantined on every node and across
// restarts, and the other accounts fail over as usual.
func TestCrashingStanzaQuarantinesItsAccount(t *testing.T) {
	f := startCluster(t, 9, cluster.Options{Nodes: 3, Store: cluster.Postgres})
	const victim = ownership.Cliente(51)
	// The crash watcher races with the logins of the next two owners. On a busy machine it needs over a second, which is more than
	// they need on loopback. So the test isn't parallel, and slows down the account's connection.
	f.must(f.Emulator.SetFault(waitCtx(t), fault.Fault{Kind: fault.Delay, Number: cluster.NumberOf(victim), DelayMS: 2000}))
	f.poison(victim)
	start := time.Now()
	client := f.Client()
	quarantined := func(ctx context.Context) (bool, string, error) {
		status, err := client.Status(ctx, victim)
		return err == nil && status.State == "ERROR", fmt.Sprint(status.State, err), nil
	}
	dead := func() (names []string) {
		for _, n := range f.Nodes() {
			if !n.Running() {
				names = append(names, n.Name())
			}
		}
		return names
	}
	f.must(testkit.Await(waitCtx(t), "a process to die",
		func(context.Context) (bool, string, error) { return len(dead()) > 0, "", nil }))
	for _, c := range f.accounts {
		if c != victim {
			_, err := client.WaitReady(waitCtx(t), c)
			f.must(err)
		}
	}
	elapsed := time.Since(start)
	f.must(testkit.Await(waitCtx(t), "the account to be quarantined", quarantined))
	for _, c := range f.accounts {
		if c != victim {
			f.send(client, c, "after")
			f.waitShownOnce(c, "after")
		}
	}
	died := dead()
	t.Logf("%v died; all others READY after %v", died, elapsed.Round(time.Millisecond))
	if len(died) < 1 || len(died) > 2 {
		t.Fatalf("%v died, want one or two nodes", died)
	}
	for _, name := range died {
		n := f.Node(name)
		testwait.Eventually(t, "one handled crash report at "+name, func() bool { // the watcher renames it after the quarantine
			reports, err := filepath.Glob(filepath.Join(f.Dir(), name, "crashes", "*.judged"))
			f.must(err)
			return len(reports) == 1
		})
		f.must(n.Restart(waitCtx(t)))
	}
	// The quarantine also applies at the next owner.
	f.owner(victim).Kill()
	f.must(testkit.Await(waitCtx(t), "the account to be quarantined at the next owner", quarantined))
	if now := dead(); len(now) != 1 {
		t.Errorf("%v are dead, want only the node that was killed", now)
	}
}
