package endtoend_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/bench/measure/baseline"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/importexport"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// gateway is another gateway from which accounts are imported. It is plain whatsmeow in a separate process.
type gateway struct {
	*fixture
	*baseline.Process
	file string // path of its SQLite database
	dir  string
}

// startGateway starts a gateway with a new database.
func (f *fixture) startGateway() *gateway {
	f.t.Helper()
	dir := f.t.TempDir()
	g := &gateway{fixture: f, file: filepath.Join(dir, "whatsapp.db"), dir: dir}
	g.start()
	return g
}

// start starts the gateway's process.
func (g *gateway) start() {
	g.t.Helper()
	p, err := baseline.Start(waitCtx(g.t), built.Dir(g.t), g.dir, "sqlite:"+g.file, g.EmulatorURL())
	g.must(err)
	g.Process = p
	g.t.Cleanup(p.Kill)
}

// stop stops the gateway without logging out.
func (g *gateway) stop(c ownership.Cliente) {
	g.t.Helper()
	g.must(g.Process.Stop(waitCtx(g.t)))
	g.waitOffline(c)
}

// waitOffline waits until the emulator has seen the account disconnect. An earlier login would count as a conflict.
func (f *fixture) waitOffline(c ownership.Cliente) {
	f.t.Helper()
	testwait.Eventually(f.t, cluster.NumberOf(c)+" to go offline", func() bool {
		devices, err := f.Emulator.Devices(waitCtx(f.t))
		return err == nil && !slices.ContainsFunc(devices, func(d server.DeviceInfo) bool {
			return d.Connected && strings.HasPrefix(d.Device, cluster.NumberOf(c)+":")
		})
	})
}

// pair links the phone of account c to the gateway, and exchanges some messages.
func (g *gateway) pair(c ownership.Cliente) {
	g.t.Helper()
	g.must(g.Process.Pair(waitCtx(g.t), []string{cluster.NumberOf(c)}, 1))
	g.chat(c, "at first")
}

// chat exchanges messages between the account and Ana.
func (g *gateway) chat(c ownership.Cliente, text string) {
	g.t.Helper()
	for n := range 2 {
		prefix := fmt.Sprintf("%s: %s %d", c, text, n)
		texts := []baseline.Text{{To: g.ana, Text: prefix + " 0"}, {To: g.ana, Text: prefix + " 1"}}
		_, err := g.Process.Send(waitCtx(g.t), baseline.Texts{From: []string{cluster.NumberOf(c)}, Texts: [][]baseline.Text{texts}})
		g.must(err)
		g.waitAcked(c, g.sendInbound(c, fmt.Sprint("an answer to ", text, n)))
	}
}

// runImport runs session-manager import and returns its output.
func (f *fixture) runImport(args ...string) (string, error) {
	f.t.Helper()
	args = append([]string{"import", "--store", f.Store.URL()}, args...)
	out, err := exec.CommandContext(waitCtx(f.t), filepath.Join(built.Dir(f.t), "session-manager"), args...).CombinedOutput()
	return string(out), err
}

// importAccount imports an account from a SQLite file, and waits until it is READY.
func (f *fixture) importAccount(c ownership.Cliente, file string, extraArgs ...string) {
	f.t.Helper()
	if out, err := f.runImport(append([]string{"--from", "sqlite:" + file, "--as", importMapping(c), "--yes"}, extraArgs...)...); err != nil {
		f.t.Fatalf("import: %v\n%s", err, out)
	}
	_, err := f.Client().WaitReady(waitCtx(f.t), c)
	f.must(err)
}

func importMapping(c ownership.Cliente) string { return fmt.Sprintf("%s=%s", cluster.NumberOf(c), c) }

// checkChat exchanges messages with an imported account. Ana writes first, because her phone uses the latest ratchets
// that it knows.
func (f *fixture) checkChat(c ownership.Cliente) {
	f.t.Helper()
	for n := range 2 {
		f.waitAcked(c, f.sendInbound(c, fmt.Sprint("a question ", n)))
		text := fmt.Sprint("from its new home ", n)
		f.send(f.Client(), c, text)
		f.waitShownOnce(c, text)
	}
}

// wantImportError checks that an import fails with a message that contains want.
func (f *fixture) wantImportError(c ownership.Cliente, file, want string) {
	f.t.Helper()
	out, err := f.runImport("--from", "sqlite:"+file, "--as", importMapping(c), "--yes")
	if err == nil || !strings.Contains(out, want) {
		f.t.Errorf("import: got %q, %v; want an error with %q", out, err, want)
	}
}

// Each subtest is a mistake that could ruin an account during an import. In the end no ratchet has forked, and no
// message had to be sent again.
func TestImportPitfalls(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 0, cluster.Options{Nodes: 2, Store: cluster.Postgres})
	run := func(name string, test func(f *fixture, c ownership.Cliente)) {
		c := ownership.Cliente(51 + len(f.accounts))
		f.accounts = append(f.accounts, c)
		_, err := f.Emulator.AddPhone(waitCtx(t), cluster.NumberOf(c), name)
		f.must(err)
		t.Run(name, func(t *testing.T) {
			inner := *f
			inner.t = t
			test(&inner, c)
		})
	}
	run("source is still running", func(f *fixture, c ownership.Cliente) {
		g := f.startGateway()
		g.pair(c)
		f.wantImportError(c, g.file, fmt.Sprintf("%s is open in process %d: stop the other gateway first, without logging out", g.file, g.PID()))
		g.chat(c, "undisturbed")
	})
	run("source is restarted after the import", func(f *fixture, c ownership.Cliente) {
		g := f.startGateway()
		g.pair(c)
		g.stop(c)
		f.importAccount(c, g.file)
		g.start()
		f.must(g.Process.Connect(waitCtx(f.t)))
		if r, err := g.Process.Report(waitCtx(f.t)); err != nil || r.Accounts != 0 {
			f.t.Errorf("the source has %d accounts, %v; want 0", r.Accounts, err)
		}
		f.checkChat(c)
	})
	run("source was killed after a chat", func(f *fixture, c ownership.Cliente) {
		g := f.startGateway()
		g.pair(c)
		g.Kill()
		f.waitOffline(c)
		if log, err := os.Stat(g.file + "-wal"); err != nil || log.Size() == 0 {
			f.t.Fatalf("the source left no write-ahead log: %v", err)
		}
		f.importAccount(c, g.file)
		f.checkChat(c)
	})
	run("old copy is imported again", func(f *fixture, c ownership.Cliente) {
		g := f.startGateway()
		g.pair(c)
		g.stop(c)
		content, err := os.ReadFile(g.file)
		f.must(err)
		f.importAccount(c, g.file)
		f.checkChat(c)
		old := filepath.Join(f.t.TempDir(), "copy.db")
		f.must(os.WriteFile(old, content, 0o600))
		f.wantImportError(c, old, fmt.Sprintf("was already imported as account %s; importing it again would roll back its keys", c))
		f.checkChat(c)
	})
	var before referee.Stats
	run("ratchets are in a second database", func(f *fixture, c ownership.Cliente) {
		g := f.startGateway()
		g.pair(c)
		g.stop(c)
		if stats, err := f.Emulator.Stats(waitCtx(f.t)); err != nil || stats.Retries > 0 {
			f.t.Errorf("earlier subtests caused retries: %+v, %v", stats, err)
		}
		main := g.file
		g.file = secondDatabase(f.t, main)
		g.start()
		f.must(g.Process.Connect(waitCtx(f.t)))
		g.chat(c, "after a restart") // Ana has to resend what she encrypted with the old ratchets
		g.stop(c)
		var err error
		before, err = f.Emulator.Stats(waitCtx(f.t))
		f.must(err)
		f.importAccount(c, main, "--keys-from", "sqlite:"+g.file)
		f.checkChat(c)
	})
	stats, err := f.Emulator.Stats(waitCtx(t))
	if err != nil || stats.Conflicts > 0 || stats.Retries > before.Retries {
		t.Errorf("referee: %+v, %v", stats, err)
	}
	f.wantNoViolations(0)
}

// secondDatabase returns a database like the one that GOWA creates for DB_KEYS_URI on restart. It has the device, but
// no ratchets.
func secondDatabase(t *testing.T, file string) string {
	t.Helper()
	second := filepath.Join(t.TempDir(), "keys.db")
	content, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(second, content, 0o600); err != nil {
		t.Fatal(err)
	}
	db, _, err := baseline.OpenDB("sqlite:" + second)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	for _, table := range importexport.Tables {
		if table.Name == "device" || table.Owner == "" {
			continue
		}
		if _, err := db.Exec("DELETE FROM whatsmeow_" + table.Name); err != nil {
			t.Fatal(err)
		}
	}
	return second
}
