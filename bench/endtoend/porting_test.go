package endtoend_test

import (
	"context"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

const beto = "5491122220001" // another phone that is nobody's account

// correspondents are two people and a group that an account chats with.
type correspondents struct {
	*world
	number, group string
	waiting       []string // IDs of messages that the account has not acknowledged yet
}

// write has both people write to the account and to the group.
func (c *correspondents) write(text string) {
	c.t.Helper()
	for _, who := range []string{c.ana, beto} {
		for _, to := range []string{c.number, c.group} {
			id, err := c.Emulator.SendMessage(waitCtx(c.t), who, to, text+" "+who+" "+to)
			c.must(err)
			c.waiting = append(c.waiting, id)
		}
	}
}

// chat has the account answer everybody twice, and receive all that was written to it.
func (c *correspondents) chat(text string, send func(ctx context.Context, to, text string) error) {
	c.t.Helper()
	for _, text := range []string{text, "again " + text} {
		for _, to := range []string{c.ana, beto, c.group} {
			c.must(send(waitCtx(c.t), to, text+" to "+to))
		}
		for _, who := range []string{c.ana, beto} {
			c.must(c.WaitShownOnce(waitCtx(c.t), who, text+" to "+who))
			c.must(c.WaitShownOnce(waitCtx(c.t), who, text+" to "+c.group))
		}
		c.write("answer to " + text)
		c.received()
	}
}

// received waits until the account has taken all that was written to it.
func (c *correspondents) received() {
	c.t.Helper()
	for _, id := range c.waiting {
		_, err := c.WaitAcknowledged(waitCtx(c.t), c.number, id, 0)
		c.must(err)
	}
	c.waiting = nil
}

// command runs session-manager, and returns what it says.
func (w *world) command(args ...string) string {
	w.t.Helper()
	out, err := exec.CommandContext(waitCtx(w.t), filepath.Join(built.Dir(w.t), "session-manager"), args...).CombinedOutput()
	if err != nil {
		w.t.Fatalf("%v: %v\n%s", args, err, out)
	}
	return string(out)
}

// TestAccountMovesInAndOut has an account of another gateway chat, come here while messages wait for it, and go back. Nobody scans a code
// again, no message is lost, and no ratchet is used twice.
func TestAccountMovesInAndOut(t *testing.T) {
	t.Parallel()
	// The subtests run in sequence, because startStock sets a global variable of whatsmeow.
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			w := beginWith(t, 0, cluster.Options{Nodes: 2, Store: store}, "") // with all prekeys, as only then the phone sends history
			c := &correspondents{world: w, number: cluster.NumberOf(51)}
			for number, name := range map[string]string{c.number: "the account", beto: "Beto"} {
				_, err := w.Emulator.AddPhone(waitCtx(t), number, name)
				w.must(err)
			}
			group, err := w.Emulator.AddGroup(waitCtx(t), "everybody", []string{c.number, w.ana, beto})
			w.must(err)
			c.group = group
			file := filepath.Join(t.TempDir(), "whatsapp.db")

			former := w.startStock(file, c.number)
			c.chat("there", former.write)
			running := exec.CommandContext(waitCtx(t), filepath.Join(built.Dir(t), "session-manager"), "import", "--from", "sqlite:"+file)
			if out, err := running.CombinedOutput(); err == nil || !strings.Contains(string(out), "stop the other gateway first") {
				t.Errorf("while it runs: %v, %s", err, out)
			}
			former.stop()
			w.offline(51)
			c.write("meanwhile")

			w.command("import", "--from", "sqlite:"+file, "--as", c.number+"=51", "--store", w.Store.URL(), "--yes")
			here := func(ctx context.Context, to, text string) error {
				_, _, err := w.Client().SendUntil(ctx, 51, cluster.Message{To: to, Text: text, Key: strings.ReplaceAll(text, " ", "-")})
				return err
			}
			testwait.Eventually(t, "cliente 51 starts by itself", func() bool {
				owner, err := w.Client().Owner(waitCtx(t), 51)
				return err == nil && owner.Owner != ""
			})
			c.chat("here", here)

			w.must(w.Client().Order(waitCtx(t), "POST", "/session/stop", ownership.Cliente(51)))
			c.write("on the way back")
			testwait.Eventually(t, "the session has ended", func() bool {
				out, err := exec.CommandContext(waitCtx(t), filepath.Join(built.Dir(t), "session-manager"),
					"export", "51", "--to", "sqlite:"+file, "--store", w.Store.URL()).CombinedOutput()
				if err != nil && !strings.Contains(string(out), "has not ended yet") {
					t.Fatalf("%v: %s", err, out)
				}
				return err == nil
			})
			w.offline(51)
			back := w.startStock(file, "")
			c.received() // whatsmeow's own store may set back the ratchet of a contact that it writes to while it reads a message from there
			c.chat("there again", back.write)
			back.stop()
			w.offline(51)

			// The node that had the account stopped is not misled by what it remembers of it.
			w.command("import", "--from", "sqlite:"+file, "--as", c.number+"=51", "--store", w.Store.URL(), "--yes")
			_, err = w.Client().WaitReady(waitCtx(t), 51)
			w.must(err)
			c.chat("here again", here)
			w.clean(0)
			if stats, err := w.Emulator.Stats(waitCtx(t)); err != nil || stats.Retries+stats.Conflicts > 0 {
				t.Errorf("%d messages were sent again, %d conflicts, %v", stats.Retries, stats.Conflicts, err)
			}
		})
	}
}

// TestAKeptSourceConnects starts another gateway that kept the keys of an account. The account stops here, before the two have stepped the
// same ratchets, and goes on after an order.
func TestAKeptSourceConnects(t *testing.T) {
	t.Parallel()
	w := begin(t, 0, cluster.Options{Nodes: 1, Store: cluster.SQLite})
	w.clientes = []ownership.Cliente{51}
	_, err := w.Emulator.AddPhone(waitCtx(t), cluster.NumberOf(51), "the account")
	w.must(err)
	g := w.otherGateway()
	g.pair(51)
	g.stop(51)
	w.move(51, g.file, "--keep-source")
	w.goesOn(51)
	g.run()
	w.must(g.Process.Connect(waitCtx(t)))
	testwait.Eventually(t, "the account stops", func() bool {
		s, err := w.Client().Status(waitCtx(t), 51)
		return err == nil && s.State == "NOT_INITIALIZED"
	})
	g.stop(51)
	w.must(w.Client().Order(waitCtx(t), "POST", "/session/start", 51))
	_, err = w.Client().WaitReady(waitCtx(t), 51)
	w.must(err)
	w.send(w.Client(), 51, "back again")
	w.arrivedOnce(51, "back again")
	if stats, err := w.Emulator.Stats(waitCtx(t)); err != nil || stats.RatchetForks+stats.Undecryptable > 0 || stats.Conflicts != 1 {
		t.Errorf("%+v, %v", stats, err)
	}
}
