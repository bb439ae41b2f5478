package faults

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/postgres"
	"session-manager/bench/testkit/testbin"
	"session-manager/bench/testkit/upload"
	"session-manager/bench/testkit/workload"
)

// runSlow runs a scenario under make test-all only.
func runSlow(t *testing.T, name string, o harness.Options) *output {
	t.Helper()
	testbin.Slow(t)
	return runScenario(t, name, o)
}

// runScenario runs a scenario, fails the test if an invariant was violated, and returns the result that was written as JSON.
func runScenario(t *testing.T, name string, o harness.Options) *output {
	t.Helper()
	postgres.Require(t)

	var out bytes.Buffer
	o.Scenario, o.BinDir, o.Out, o.Verbose = name, built.Dir(t), &out, true
	o.File = filepath.Join(t.TempDir(), "results.json")
	ctx, cancel := context.WithTimeout(t.Context(), 10*time.Minute)
	defer cancel()
	err := Run(ctx, o)
	t.Log("\n" + out.String())
	if err != nil {
		t.Fatal(err)
	}
	raw, err := os.ReadFile(o.File)
	if err != nil {
		t.Fatal(err)
	}
	var results []*output
	if err := json.Unmarshal(raw, &results); err != nil || len(results) != 1 || results[0].Scenario != name {
		t.Fatalf("result file has %s (%v), want one result for the scenario", raw, err)
	}
	return results[0]
}

// runUntilActive is like runSlow, for scenarios whose figures must reach minimums to prove anything. It makes up to
// three attempts, because a stalled machine may allow too little activity.
func runUntilActive(t *testing.T, name string, o harness.Options, minimums map[string]float64) *output {
	t.Helper()
	for attempt := 1; ; attempt++ {
		r, enough := runSlow(t, name, o), true
		for what, n := range minimums {
			enough = enough && r.figure(t, what) >= n
		}
		if enough {
			return r
		}
		if attempt == 3 {
			t.Fatalf("too little activity: %s", r)
		}
	}
}

// output is a result as it appears in the JSON file.
type output struct {
	Scenario string
	Figures  []struct {
		Name  string
		Value float64
	}
}

func (r *output) String() string { return fmt.Sprint(r.Scenario, r.Figures) }

func (r *output) figure(t *testing.T, name string) float64 {
	t.Helper()
	for _, f := range r.Figures {
		if f.Name == name {
			return f.Value
		}
	}
	t.Fatalf("no figure %q in %s", name, r)
	return 0
}

func TestKill(t *testing.T) {
	r := runScenario(t, "kill", harness.Options{Clientes: 9, Rate: 50, WarmUp: time.Second})
	if moved, sends := r.figure(t, "failover time count"), r.figure(t, "sends"); moved < 3 || sends < 50 {
		t.Errorf("%v accounts moved during %v sends, want at least 3 and 50", moved, sends)
	}
}

// A killed import leaves the account usable.
func TestImport(t *testing.T) {
	r := runSlow(t, "import", harness.Options{Clientes: 3, Rate: 10, Rounds: 1, Many: 5000})
	if r.figure(t, "imports killed") != 1 || r.figure(t, "sends") == 0 {
		t.Errorf("too little activity: %s", r)
	}
}

// Files that are in flight when their owner is killed arrive once.
func TestFilesKill(t *testing.T) {
	runUntilActive(t, "files-kill", harness.Options{Clientes: 9, Many: 40, Size: 50_000, Form: upload.JSON},
		map[string]float64{"uploads in flight at the kill": 5, "files": 40, "failed requests": 1})
}

// A file arrives despite failing media hosts, and the uploaded bytes are counted.
func TestFilesHosts(t *testing.T) {
	r := runSlow(t, "files-hosts", harness.Options{Size: 100_000, Form: upload.JSON})
	for what, broken := range map[string]float64{"no fault": 0, "one host down": 1, "expired authorization": 1,
		"a dropped connection": 1, "all three faults": 3} {
		if got := r.figure(t, "failed media requests with "+what); got < broken || broken == 0 && got > 0 ||
			r.figure(t, "total upload size with "+what) < 0.1 {
			t.Errorf("%s: the hosts failed %v requests", what, got)
		}
	}
}

func TestKinds(t *testing.T) {
	if r := runSlow(t, "kinds", harness.Options{}); r.figure(t, "message types") != 9 {
		t.Errorf("%s", r)
	}
}

// Every event reaches the webhook despite kills, outages and failed deliveries.
func TestEvents(t *testing.T) {
	r := runSlow(t, "events", harness.Options{Clientes: 4, Rate: 20, Rounds: 1, For: 8 * time.Second, Many: 10})
	if r.figure(t, "messages with an event") < 200 || r.figure(t, "injected delivery failures") < 10 || r.figure(t, "kills") != 1 ||
		r.figure(t, "webhook latency after reconnecting count") < 10 {
		t.Errorf("too little activity: %s", r)
	}
}

// An endpoint that rejects some events, or all of them for a while, receives the rest in order.
func TestRejectingEndpoints(t *testing.T) {
	runUntilActive(t, "refused-events", harness.Options{Rate: 25, For: 8 * time.Second}, map[string]float64{"messages rejected": 1})
	runUntilActive(t, "endpoint-away", harness.Options{Clientes: 4, Rate: 20, For: 5 * time.Second},
		map[string]float64{"messages during the outages": 50, "deliveries rejected": 10})
}

// A node that reaches neither etcd nor the store loses its accounts.
func TestCutFromEtcdAndStore(t *testing.T) {
	if harness.InNamespace() {
		r := runSlow(t, "cut-etcd-store", harness.Options{Clientes: 9, Rate: 30, For: 10 * time.Second})
		if n := r.figure(t, "accounts on the partitioned node"); n < 3 || r.figure(t, "accounts that failed over") != n {
			t.Errorf("the node was not cut off: %s", r)
		}
		return
	}
	runInNamespace(t, 6*time.Minute)
}

// runInNamespace runs the current test again in a process with its own network namespace.
func runInNamespace(t *testing.T, timeout time.Duration) {
	t.Helper()
	testbin.Slow(t)
	testbin.RequireRoot(t)
	for _, tool := range []string{"ip", "nft", "nsenter"} {
		testbin.Require(t, tool, "network")
	}
	built.Dir(t)
	code, err := harness.Reexec(t.Context(), "-test.run=^"+t.Name()+"$", "-test.v", "-test.timeout="+timeout.String())
	if code != 0 || err != nil {
		t.Errorf("exit code %d, %v", code, err)
	}
}

// If a single node can't reach the store or WhatsApp, the others take all its accounts. If no node can, nothing moves.
func TestCutOffNodesLoseTheirAccounts(t *testing.T) {
	if !harness.InNamespace() {
		runInNamespace(t, 15*time.Minute)
		return
	}
	for _, name := range []string{"cut-store", "cut-whatsapp"} {
		if r := runSlow(t, name, harness.Options{Clientes: 9, Rate: 5}); r.figure(t, "accounts on the partitioned node") < 3 || r.figure(t,
			"accounts not handed over") != 0 {
			t.Errorf("%s: the node was not cut off: %s", name, r)
		}
	}
	if r := runSlow(t, "cut-whatsapp-all", harness.Options{Clientes: 9, Rate: 5}); r.figure(t, "nodes with accounts") < 2 {
		t.Errorf("%s: want accounts on at least 2 nodes", r)
	}
}

// Nothing that was acknowledged is lost, duplicated or forked while overlapping faults strike three machines.
func TestNemesis(t *testing.T) {
	testbin.Slow(t)
	testbin.Require(t, "patroni", "patroni")
	if !harness.InNamespace() {
		runInNamespace(t, 15*time.Minute)
		return
	}

	r := runSlow(t, "nemesis", harness.Options{Seed: 3, For: 3 * time.Minute, PatroniConfig: "../../deploy/patroni/patroni.yml"})
	for _, name := range []string{"faults while messages flowed", "messages with an event", "items", "cancellations with 200", "opt-outs"} {
		if r.figure(t, name) == 0 {
			t.Errorf("no %s: %s", name, r)
		}
	}
}

func TestChecksDetectPlantedViolations(t *testing.T) {
	testbin.Slow(t)
	o := harness.Options{BinDir: built.Dir(t), Out: &bytes.Buffer{}}.WithDefaults(harness.Options{Clientes: 2, Rate: 20})
	ctx, cancel := context.WithTimeout(t.Context(), 5*time.Minute)
	defer cancel()
	fx, err := harness.Start(ctx, o, harness.Scenario{})
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := fx.Close(); err != nil {
			t.Error(err)
		}
	}()
	l := fx.StartUsualLoad(ctx)
	if err := testkit.Sleep(ctx, time.Second); err != nil {
		t.Fatal(err)
	}
	l.Stop()
	sent := l.Outgoing()
	if f, err := workload.CheckPhones(ctx, fx.Emulator, harness.FriendNumbers(), sent,
		harness.ArrivalTimeout); err != nil || f.Err() != nil || len(sent) == 0 {
		t.Fatalf("checking %d sends: %v, %v", len(sent), f.Err(), err)
	}
	c := sent[0].Account
	for range 2 {
		if _, err := fx.Emulator.SendMessage(ctx, harness.WriterTo(c), harness.FriendOf(c), "twice"); err != nil {
			t.Fatal(err)
		}
	}
	planted := []workload.Message{{Phone: harness.FriendOf(c), Text: "never sent", ID: "1"},
		{Phone: harness.FriendOf(c), Text: "twice", ID: "2"}}
	f, err := workload.CheckPhones(ctx, fx.Emulator, harness.FriendNumbers(), slices.Concat(sent, planted), 0)
	if len(f.Lost) != 1 || f.Lost[0].Text != "never sent" || len(f.Duplicated) != 1 || f.Duplicated[0].Text != "twice" || err != nil {
		t.Errorf("got lost %v, duplicated %v, %v; want the planted ones", f.Lost, f.Duplicated, err)
	}

	stale := func() float64 {
		r := &harness.Result{}
		if err := fx.Audit.Record(ctx, r); err != nil {
			t.Fatal(err)
		}
		return r.Figures[0].Median()
	}
	if n := stale(); n != 0 {
		t.Errorf("got %v stale rows before planting one, want 0", n)
	}
	// The harness's connection holds no fence, so its writes count as stale.
	if _, err := fx.Audit.DB.ExecContext(ctx, "UPDATE sends SET done = done WHERE cliente = $1 AND key = $2", int64(c),
		sent[0].Text); err != nil {
		t.Fatal(err)
	}
	if n := stale(); n != 1 {
		t.Errorf("got %v stale rows, want 1", n)
	}
}

// After a day-old dump is restored, no account starts before accept-backup, and afterwards contacts can decrypt every
// message.
func TestOldStore(t *testing.T) {
	r := runUntilActive(t, "old-store", harness.Options{Clientes: 3, Rate: 10, For: 2 * time.Second}, map[string]float64{"sends": 50})
	if r.figure(t, "logins before accept-backup") != 0 {
		t.Errorf("accounts started before accept-backup: %s", r)
	}
}

// When phones lose their Signal sessions during a conversation, retry receipts recover every message.
func TestPhonesLoseSessions(t *testing.T) {
	runUntilActive(t, "phones-forget", harness.Options{Clientes: 4, Rate: 40, For: 2 * time.Second},
		map[string]float64{"Signal session losses per phone": 2, "undecryptable messages": 1})
}

// While lookups are throttled, only numbers that aren't on WhatsApp get a 404.
func TestLookups(t *testing.T) {
	runUntilActive(t, "lookups", harness.Options{Clientes: 3, Many: 200},
		map[string]float64{"lookups throttled": 5, "requests throttled with 429": 5, "messages to unregistered numbers rejected": 1})
}

func TestScenarioNamesAreUnique(t *testing.T) {
	total := 0
	for _, subject := range subjects {
		total += len(subject)
	}
	if len(scenarios) != total {
		t.Errorf("got %d names for %d scenarios", len(scenarios), total)
	}
}

func TestScenarioDefinitionsAndSelection(t *testing.T) {
	for name, s := range scenarios {
		if s.Run == nil || s.About == "" {
			t.Errorf("scenario %s lacks Run or About", name)
		}
		if NeedsNamespaces(harness.Options{Scenario: name}) != (s.NeedsNetwork || s.StoreMB > 0) {
			t.Errorf("scenario %s: NeedsNamespaces disagrees with StoreMB and NeedsNetwork = %v", name, s.NeedsNetwork)
		}
	}
	if err := Run(t.Context(), harness.Options{Scenario: "kill,floods"}); err == nil || !strings.Contains(err.Error(), `"floods"`) {
		t.Errorf("got %v, want an error that names the unknown scenario", err)
	}
}

// Each group is created once, even if the owner is killed during the request.
func TestGroupCreate(t *testing.T) {
	runUntilActive(t, "group-create", harness.Options{Rounds: 4}, map[string]float64{"groups": 4, "requests in flight at a kill": 1})
}

// Outbox items arrive once, in order and not early, although their owners are stopped while they send them.
func TestOutboxKill(t *testing.T) {
	runUntilActive(t, "outbox-kill", harness.Options{Clientes: 9, Many: 500, Rounds: 2, WarmUp: time.Second},
		map[string]float64{"items": 500, "kills": 2, "items being sent at a fault": 2})
}

// The response to a cancellation matches what the recipient gets. The scenario itself fails unless both responses are frequent.
func TestOutboxCancel(t *testing.T) {
	if r := runSlow(t, "outbox-cancel", harness.Options{Clientes: 2, Many: 80}); r.figure(t, "cancellations") != 80 {
		t.Errorf("too little activity: %s", r)
	}
}

// When the database or etcd runs but rejects work, "status --check" names the cause.
func TestStatusNamesTheCause(t *testing.T) {
	for _, name := range []string{"table-locked", "password-changed", "etcd-full"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			runSlow(t, name, harness.Options{Clientes: 12, Rate: 2})
		})
	}
}
