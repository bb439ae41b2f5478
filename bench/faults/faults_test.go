package faults

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/testbin"
	"session-manager/bench/testkit/upload"
	"session-manager/bench/testkit/workload"
)

// small runs a scenario at a reduced size, under make test-all only.
func small(t *testing.T, name string, o harness.Options) *output {
	t.Helper()
	testbin.Slow(t)
	return runScenario(t, name, o)
}

// runScenario runs a scenario, fails the test if an invariant was violated, and returns the result that was written as JSON.
func runScenario(t *testing.T, name string, o harness.Options) *output {
	t.Helper()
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
		t.Fatalf("results in the file: %s, %v", raw, err)
	}
	return results[0]
}

// lively is like small, for scenarios that need some activity during a fault. If a stalled machine allowed too little, it runs them again.
func lively(t *testing.T, name string, o harness.Options, least map[string]float64) *output {
	t.Helper()
	for try := 1; ; try++ {
		r, isEnough := small(t, name, o), true
		for what, n := range least {
			isEnough = isEnough && r.figure(t, what) >= n
		}
		if isEnough {
			return r
		}
		if try == 3 {
			t.Fatalf("it was too quiet: %s", r)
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

// The promises are kept, and the bad thing has really been done: clientes did change nodes.
func TestKill(t *testing.T) {
	r := runScenario(t, "kill", harness.Options{Clientes: 9, Rate: 50, WarmUp: time.Second})
	if moved, sends := r.figure(t, "READY elsewhere count"), r.figure(t, "sends"); moved < 3 || sends < 50 {
		t.Errorf("%v accounts moved during %v sends, want at least 3 and 50", moved, sends)
	}
}

// An import was killed, and the account went on where it was.
func TestImport(t *testing.T) {
	r := small(t, "import", harness.Options{Clientes: 3, Rate: 10, Rounds: 1, Many: 5000})
	if r.figure(t, "imports killed") != 1 || r.figure(t, "sends") == 0 {
		t.Errorf("it was too quiet: %s", r)
	}
}

// Files were on their way when their owner was killed.
func TestFilesKill(t *testing.T) {
	lively(t, "files-kill", harness.Options{Clientes: 9, Many: 40, Size: 50_000, Form: upload.JSON},
		map[string]float64{"under way at the kill": 5, "files": 40, "failed requests": 1})
}

// A file arrives whatever the media hosts do, and the bytes that they got are counted.
func TestFilesHosts(t *testing.T) {
	r := small(t, "files-hosts", harness.Options{Size: 100_000, Form: upload.JSON})
	for what, broken := range map[string]float64{"all is well": 0, "a host is dead": 1, "the authorisation has ended": 1,
		"the connection is cut at half": 1, "all of this happens": 3} {
		if got := r.figure(t, "requests that media hosts failed where "+what); got < broken || broken == 0 && got > 0 ||
			r.figure(t, "sent in all where "+what) < 0.1 {
			t.Errorf("%s: the hosts failed %v requests", what, got)
		}
	}
}

func TestKinds(t *testing.T) {
	if r := small(t, "kinds", harness.Options{}); r.figure(t, "types") != 9 {
		t.Errorf("%s", r)
	}
}

// Everything arrives at a webhook, though each of the bad things has really been done.
func TestEvents(t *testing.T) {
	r := small(t, "events", harness.Options{Clientes: 4, Rate: 20, Rounds: 1, For: 8 * time.Second, Many: 10})
	if r.figure(t, "messages with an event") < 200 || r.figure(t, "calls that failed as ordered") < 10 || r.figure(t, "kills") != 1 ||
		r.figure(t, "from an absent account's return to the webhook count") < 10 {
		t.Errorf("it was too quiet: %s", r)
	}
}

// An endpoint that refuses some events, or all for a while, gets the others in order.
func TestEndpointsThatRefuse(t *testing.T) {
	lively(t, "refused-events", harness.Options{Rate: 25, For: 8 * time.Second}, map[string]float64{"messages refused": 1})
	lively(t, "endpoint-away", harness.Options{Clientes: 4, Rate: 20, For: 5 * time.Second},
		map[string]float64{"messages while it was away": 50, "calls that it refused": 10})
}

// A cut is a cut: a node that is left neither etcd nor the store loses its clientes. It runs in a
// process of its own, which has the networks.
func TestCutFromEtcdAndStore(t *testing.T) {
	if harness.Inside() {
		r := small(t, "cut-etcd-store", harness.Options{Clientes: 9, Rate: 30, For: 10 * time.Second})
		if n := r.figure(t, "its clientes"); n < 3 || r.figure(t, "of these logged in elsewhere") != n {
			t.Errorf("the node was not cut off: %s", r)
		}
		return
	}
	runInside(t, 3*time.Minute)
}

// runInside runs this test again, in its own network namespace.
func runInside(t *testing.T, limit time.Duration) {
	t.Helper()
	testbin.Slow(t)
	for _, tool := range []string{"ip", "nft", "nsenter"} {
		if _, err := exec.LookPath(tool); err != nil || os.Geteuid() != 0 {
			t.Skip("needs root, and Debian's iproute2, nftables and util-linux")
		}
	}
	built.Dir(t)
	code, err := harness.Again(t.Context(), "-test.run=^"+t.Name()+"$", "-test.v", "-test.timeout="+limit.String())
	if code != 0 || err != nil {
		t.Errorf("exit code %d, %v", code, err)
	}
}

// If a single node can't reach the store or WhatsApp, the others take all its clientes. If all nodes can't, nothing moves.
func TestCutOffNodesLoseTheirClientes(t *testing.T) {
	if !harness.Inside() {
		runInside(t, 15*time.Minute)
		return
	}
	for _, name := range []string{"cut-store", "cut-whatsapp"} {
		if r := small(t, name, harness.Options{Clientes: 9, Rate: 5}); r.figure(t, "its clientes") < 3 || r.figure(t,
			"clientes that stayed") != 0 {
			t.Errorf("%s: the node was not cut off: %s", name, r)
		}
	}
	if r := small(t, "cut-whatsapp-all", harness.Options{Clientes: 9, Rate: 5}); r.figure(t, "nodes with clientes") < 2 {
		t.Errorf("nothing could move: %s", r)
	}
}

// What is told is what was: the checks find what they are for when it is put before them.
func TestChecksFindWhatTheyLookFor(t *testing.T) {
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
		t.Errorf("%v stale rows before there was any", n)
	}
	// The harness's own connection has no fence: what it writes is stale.
	if _, err := fx.Audit.DB.ExecContext(ctx, "UPDATE sends SET done = done WHERE cliente = $1 AND key = $2", int64(c),
		sent[0].Text); err != nil {
		t.Fatal(err)
	}
	if n := stale(); n != 1 {
		t.Errorf("%v stale rows, want the one that was written", n)
	}
}

// After a restore of yesterday's dump, no account starts before the order, and then contacts can read everything.
func TestOldStore(t *testing.T) {
	r := lively(t, "old-store", harness.Options{Clientes: 3, Rate: 10, For: 2 * time.Second}, map[string]float64{"sends": 50})
	if r.figure(t, "logins before the order") != 0 {
		t.Errorf("accounts started before the order: %s", r)
	}
}

// Phones lose their sessions while both sides write: everything is asked for and sent again.
func TestFaultA1PhonesForget(t *testing.T) {
	lively(t, "phones-forget", harness.Options{Clientes: 4, Rate: 40, For: 2 * time.Second},
		map[string]float64{"times that each phone lost its sessions": 2, "undecryptable": 1})
}

// While look-ups are throttled, 404 comes for numbers without an account and for no others.
func TestLookups(t *testing.T) {
	lively(t, "lookups", harness.Options{Clientes: 3, Many: 200},
		map[string]float64{"look-ups throttled": 5, "requests that were put off": 5, "texts to nobody, refused": 1})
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

func TestScenariosAreAsked(t *testing.T) {
	for name, s := range scenarios {
		if s.Run == nil || s.About == "" {
			t.Errorf("scenario %s is not complete", name)
		}
		if NeedsNamespaces(harness.Options{Scenario: name}) != (s.NeedsNetwork || s.StoreMB > 0) {
			t.Errorf("scenario %s: cuts %v", name, s.NeedsNetwork)
		}
	}
	if err := Run(t.Context(), harness.Options{Scenario: "kill,floods"}); err == nil || !strings.Contains(err.Error(), `"floods"`) {
		t.Errorf("an unknown scenario: %v", err)
	}
}

// A group is created once, and owners did die while some were being created.
func TestGroupCreate(t *testing.T) {
	lively(t, "group-create", harness.Options{Rounds: 4}, map[string]float64{"groups": 4, "under way at a kill": 1})
}
