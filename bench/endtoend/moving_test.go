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

// gateway is another gateway, of which an account is to be moved: bare whatsmeow in its own process.
type gateway struct {
	*world
	*baseline.Process
	file string // its database
	dir  string
}

// otherGateway starts a gateway over a database in a directory of its own.
func (w *world) otherGateway() *gateway {
	w.t.Helper()
	dir := w.t.TempDir()
	g := &gateway{world: w, file: filepath.Join(dir, "whatsapp.db"), dir: dir}
	g.run()
	return g
}

// run starts the gateway again.
func (g *gateway) run() {
	g.t.Helper()
	p, err := baseline.Start(waitCtx(g.t), built.Dir(g.t), g.dir, "sqlite:"+g.file, g.EmulatorURL())
	g.must(err)
	g.Process = p
	g.t.Cleanup(p.Kill)
}

// stop ends the gateway without logging out.
func (g *gateway) stop(c ownership.Cliente) {
	g.t.Helper()
	g.must(g.Process.Stop(waitCtx(g.t)))
	g.offline(c)
}

// offline waits until WhatsApp has noticed that the account's program has ended. A login before that would count as a conflict.
func (w *world) offline(c ownership.Cliente) {
	w.t.Helper()
	testwait.Eventually(w.t, cluster.NumberOf(c)+" is offline", func() bool {
		devices, err := w.Emulator.Devices(waitCtx(w.t))
		return err == nil && !slices.ContainsFunc(devices, func(d server.DeviceInfo) bool {
			return d.Connected && strings.HasPrefix(d.Device, cluster.NumberOf(c)+":")
		})
	})
}

// pair links an account for what is to be cliente c, and has it chat.
func (g *gateway) pair(c ownership.Cliente) {
	g.t.Helper()
	g.must(g.Process.Pair(waitCtx(g.t), []string{cluster.NumberOf(c)}, 1))
	g.chat(c, "at first")
}

// chat has the account and Ana write to each other in turn.
func (g *gateway) chat(c ownership.Cliente, text string) {
	g.t.Helper()
	for n := range 2 {
		_, err := g.Process.Send(waitCtx(g.t), baseline.Texts{
			From: []string{cluster.NumberOf(c)}, To: []string{g.ana}, Each: 2, Text: fmt.Sprintf("%s: %s %d", c, text, n),
		})
		g.must(err)
		g.took(c, g.write(c, fmt.Sprint("an answer to ", text, n)))
	}
}

// moved runs session-manager import, and returns what it says.
func (w *world) moved(args ...string) (string, error) {
	w.t.Helper()
	args = append([]string{"import", "--store", w.Store.URL()}, args...)
	out, err := exec.CommandContext(waitCtx(w.t), filepath.Join(built.Dir(w.t), "session-manager"), args...).CombinedOutput()
	return string(out), err
}

// move moves an account from a file.
func (w *world) move(c ownership.Cliente, file string, more ...string) {
	w.t.Helper()
	if out, err := w.moved(append([]string{"--from", "sqlite:" + file, "--as", as(c), "--yes"}, more...)...); err != nil {
		w.t.Fatalf("import: %v\n%s", err, out)
	}
	_, err := w.Client().WaitReady(waitCtx(w.t), c)
	w.must(err)
}

func as(c ownership.Cliente) string { return fmt.Sprintf("%s=%s", cluster.NumberOf(c), c) }

// goesOn has an account chat that has come from another gateway. Ana begins: her phone uses the latest ratchets that it knows.
func (w *world) goesOn(c ownership.Cliente) {
	w.t.Helper()
	for n := range 2 {
		w.took(c, w.write(c, fmt.Sprint("a question ", n)))
		text := fmt.Sprint("from its new home ", n)
		w.send(w.Client(), c, text)
		w.arrivedOnce(c, text)
	}
}

// refused checks that an import fails, and says why.
func (w *world) refused(c ownership.Cliente, file, want string) {
	w.t.Helper()
	out, err := w.moved("--from", "sqlite:"+file, "--as", as(c), "--yes")
	if err == nil || !strings.Contains(out, want) {
		w.t.Errorf("import says %q, %v, want %q", out, err, want)
	}
}

// What ruins an account when it moves here from another gateway. In the end no ratchet has forked, and nobody had to send anything again.
func TestMovingIn(t *testing.T) {
	t.Parallel()
	w := begin(t, 0, cluster.Options{Nodes: 2, Store: cluster.Postgres})
	trap := func(name string, test func(w *world, c ownership.Cliente)) {
		c := ownership.Cliente(51 + len(w.clientes))
		w.clientes = append(w.clientes, c)
		_, err := w.Emulator.AddPhone(waitCtx(t), cluster.NumberOf(c), name)
		w.must(err)
		t.Run(name, func(t *testing.T) {
			inner := *w
			inner.t = t
			test(&inner, c)
		})
	}
	trap("the other gateway still runs", func(w *world, c ownership.Cliente) {
		g := w.otherGateway()
		g.pair(c)
		w.refused(c, g.file, fmt.Sprintf("%s is open in process %d: stop the other gateway first, without logging out", g.file, g.PID()))
		g.chat(c, "undisturbed")
	})
	trap("it is started again later", func(w *world, c ownership.Cliente) {
		g := w.otherGateway()
		g.pair(c)
		g.stop(c)
		w.move(c, g.file)
		g.run()
		w.must(g.Process.Connect(waitCtx(w.t)))
		if r, err := g.Process.Report(waitCtx(w.t)); err != nil || r.Accounts != 0 {
			w.t.Errorf("the other gateway has %d accounts, %v", r.Accounts, err)
		}
		w.goesOn(c)
	})
	trap("it was killed after a chat", func(w *world, c ownership.Cliente) {
		g := w.otherGateway()
		g.pair(c)
		g.Kill()
		w.offline(c)
		if log, err := os.Stat(g.file + "-wal"); err != nil || log.Size() == 0 {
			w.t.Fatalf("it has left no log: %v", err)
		}
		w.move(c, g.file)
		w.goesOn(c)
	})
	trap("a copy is imported again", func(w *world, c ownership.Cliente) {
		g := w.otherGateway()
		g.pair(c)
		g.stop(c)
		whole, err := os.ReadFile(g.file)
		w.must(err)
		w.move(c, g.file)
		w.goesOn(c)
		old := filepath.Join(w.t.TempDir(), "copy.db")
		w.must(os.WriteFile(old, whole, 0o600))
		w.refused(c, old, fmt.Sprintf("is already here, as cliente %s: a second import would set its keys back", c))
		w.goesOn(c)
	})
	var before referee.Stats
	trap("the ratchets are in a second database", func(w *world, c ownership.Cliente) {
		g := w.otherGateway()
		g.pair(c)
		g.stop(c)
		if stats, err := w.Emulator.Stats(waitCtx(w.t)); err != nil || stats.Retries > 0 {
			w.t.Errorf("messages of the other accounts had to be sent again: %+v, %v", stats, err)
		}
		main := g.file
		g.file = secondDatabase(w.t, main)
		g.run()
		w.must(g.Process.Connect(waitCtx(w.t)))
		g.chat(c, "after a restart") // Ana has to send again what was for the old ratchets
		g.stop(c)
		var err error
		before, err = w.Emulator.Stats(waitCtx(w.t))
		w.must(err)
		w.move(c, main, "--keys-from", "sqlite:"+g.file)
		w.goesOn(c)
	})
	stats, err := w.Emulator.Stats(waitCtx(t))
	if err != nil || stats.Conflicts > 0 || stats.Retries > before.Retries {
		t.Errorf("referee: %+v, %v", stats, err)
	}
	w.clean(0)
}

// secondDatabase returns a database as GOWA makes it for DB_KEYS_URI when it is restarted: it has the device, and no ratchets yet.
func secondDatabase(t *testing.T, file string) string {
	t.Helper()
	second := filepath.Join(t.TempDir(), "keys.db")
	whole, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(second, whole, 0o600); err != nil {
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
