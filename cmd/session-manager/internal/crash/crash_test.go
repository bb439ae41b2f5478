package crash_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"runtime/debug"
	"runtime/pprof"
	"strings"
	"sync"
	"testing"
	"time"

	"go.uber.org/goleak"

	"session-manager/bench/testkit/testbin"
	"session-manager/cmd/session-manager/internal/crash"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// These environment variables make the test binary act as a dying process or as its watcher.
const dieEnv, watcherEnv = "CRASH_TEST_DYING", "CRASH_TEST_JUDGING"

func TestMain(m *testing.M) {
	switch {
	case os.Getenv(watcherEnv) != "":
		store := &fileStore{os.Getenv(watcherEnv)}
		if err := crash.RunWatcher(os.Stdin, func(crash.WatcherConfig) (crash.QuarantineStore, error) { return store, nil },
			slog.Default()); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		os.Exit(0)
	case os.Getenv(dieEnv) != "":
		die(os.Getenv(dieEnv))
	}
	goleak.VerifyTestMain(m)
}

var process = ownership.Process{Node: "node1", Incarnation: "01DEAD"}

// die sets up crash reporting and a watcher, and then ends the process in the given way.
func die(how string) {
	_ = os.Setenv("GODEBUG", crash.Traceback)
	dir := os.Getenv("CRASH_TEST_DIR")
	report, err := crash.SetOutput(dir, process)
	if err != nil {
		panic(err)
	}
	_ = os.Unsetenv(dieEnv)
	_ = os.Setenv(watcherEnv, filepath.Join(dir, "verdicts"))
	self, _ := os.Executable()
	go crash.Watch(context.Background(), []string{self}, crash.WatcherConfig{Report: report, Process: process}, slog.Default())
	waitForWatcher()
	pprof.Do(context.Background(), pprof.Labels(crash.Label, "51"), func(context.Context) {
		go func() { go trigger(how) }() // labels are inherited, as by whatsmeow's goroutines
	})
	if how == "unlabelled" {
		panic("ours")
	}
	time.Sleep(time.Minute)
}

// waitForWatcher returns once Watch has started the watcher and sent its configuration. Watch doesn't signal that, but its
// goroutine then blocks in a select.
func waitForWatcher() {
	stacks := make([]byte, 1<<20)
	for deadline := time.Now().Add(testwait.Timeout); time.Now().Before(deadline); time.Sleep(time.Millisecond) {
		for stack := range strings.SplitSeq(string(stacks[:runtime.Stack(stacks, true)]), "\n\n") {
			if strings.Contains(stack, " [select") && strings.Contains(stack, "crash.superviseWatcher(") {
				return
			}
		}
	}
	panic("the watcher did not start")
}

func trigger(how string) {
	switch how {
	case "panic":
		panic("poison")
	case "stack":
		debug.SetMaxStack(1 << 20)
		var deep func(n int) int
		deep = func(n int) int { return deep(n+1) + n }
		deep(0)
	case "map":
		m := map[int]int{}
		for range 8 {
			go func() {
				for {
					m[1]++
				}
			}()
		}
	case "memory":
		_ = make([]byte, 1<<46)
	case "kill":
		p, _ := os.FindProcess(os.Getpid())
		_ = p.Kill()
	case "exit":
		os.Exit(1)
	}
}

// fileStore is a QuarantineStore that writes one file per crashed process.
type fileStore struct{ dir string }

func (w *fileStore) Quarantine(_ context.Context, v crash.Incident) (time.Duration, error) {
	if err := os.MkdirAll(w.dir, 0o700); err != nil {
		return 0, err
	}
	return time.Minute, os.WriteFile(filepath.Join(w.dir, v.Process.Incarnation), []byte(v.Cliente.String()), 0o600)
}

// The watcher outlives the process. It quarantines an account only if a goroutine of that account caused the crash.
func TestWatcherQuarantinesOnlyTheCrashingAccount(t *testing.T) {
	testbin.Full(t)
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for how, wantQuarantine := range map[string]bool{
		"panic": true, "stack": true, "map": true, "unlabelled": false, "memory": false, "kill": false, "exit": false,
	} {
		t.Run(how, func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			cmd := exec.Command(self)
			cmd.Env = append(os.Environ(), dieEnv+"="+how, "CRASH_TEST_DIR="+dir)
			out, err := cmd.CombinedOutput() // also waits for the watcher, which shares standard error
			if err == nil {
				t.Fatal("the process exited successfully")
			}
			quarantined, err := os.ReadFile(filepath.Join(dir, "verdicts", process.Incarnation))
			if (err == nil) != wantQuarantine || wantQuarantine && string(quarantined) != "51" {
				t.Fatalf("quarantined %q (%v); want account 51 quarantined: %v\n%s", quarantined, err, wantQuarantine, out)
			}
			// The restarted node must not handle the report a second time.
			store := &memoryStore{}
			next := ownership.Process{Node: "node1", Incarnation: "02NEXT"}
			if err := crash.HandleReports(t.Context(), dir, next, store, slog.New(slog.DiscardHandler)); err != nil {
				t.Fatal(err)
			}
			if len(store.incidents()) != 0 {
				t.Errorf("the report was handled twice: %v", store.incidents())
			}
			kept, _ := filepath.Glob(filepath.Join(dir, "crashes", "*"))
			if crashed := how != "kill" && how != "exit"; len(kept) != map[bool]int{true: 1}[crashed] {
				t.Errorf("reports kept: %v", kept)
			}
		})
	}
}

// If the watcher died too, the restarted node handles the report and keeps it for the operator.
func TestNextStartHandlesLeftoverReport(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(dir, "crashes", process.Incarnation)
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		t.Fatal(err)
	}
	report := "panic: x\n\ngoroutine 20 [running labels:{\"cliente\": \"51\"}]:\nf()\n"
	if err := os.WriteFile(file, []byte(report), 0o600); err != nil {
		t.Fatal(err)
	}
	hourAgo := time.Now().Add(-time.Hour)
	if err := os.Chtimes(file, hourAgo, hourAgo); err != nil {
		t.Fatal(err)
	}
	store := &memoryStore{fail: errors.New("store is unavailable")}
	next := ownership.Process{Node: "node1", Incarnation: "02NEXT"}
	handle := func() error {
		return crash.HandleReports(t.Context(), dir, next, store, slog.New(slog.DiscardHandler))
	}
	if err := handle(); err == nil {
		t.Fatal("got no error although the store is unavailable")
	}
	store.fail = nil
	for range 2 {
		if err := handle(); err != nil {
			t.Fatal(err)
		}
	}
	all := store.incidents()
	if len(all) != 1 || all[0].Cliente != 51 || all[0].Process != process || all[0].Ago < time.Hour || all[0].Ago > 2*time.Hour {
		t.Errorf("got incidents %+v, want one for account 51 from an hour ago", all)
	}
	if kept, err := os.ReadFile(file + ".judged"); err != nil || string(kept) != report {
		t.Errorf("report: %q, %v", kept, err)
	}
}

// memoryStore is an in-memory QuarantineStore.
type memoryStore struct {
	fail error

	mu  sync.Mutex // guards all
	all []crash.Incident
}

func (m *memoryStore) Quarantine(_ context.Context, v crash.Incident) (time.Duration, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.fail == nil {
		m.all = append(m.all, v)
	}
	return time.Minute, m.fail
}

func (m *memoryStore) incidents() []crash.Incident {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.all
}
