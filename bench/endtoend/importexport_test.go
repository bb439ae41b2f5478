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

const beto = "5491122220001" // a second phone that is not linked to an account

// chatPartners are two people and a group that an account chats with.
type chatPartners struct {
	*fixture
	number, group string
	pending       []string // IDs of messages that the account has not acknowledged yet
}

// write makes both people write to the account and to the group.
func (c *chatPartners) write(text string) {
	c.t.Helper()
	for _, who := range []string{c.ana, beto} {
		for _, to := range []string{c.number, c.group} {
			id, err := c.Emulator.SendMessage(waitCtx(c.t), who, to, text+" "+who+" "+to)
			c.must(err)
			c.pending = append(c.pending, id)
		}
	}
}

// chat runs two rounds in which the account writes to everyone and receives their replies.
func (c *chatPartners) chat(text string, send func(ctx context.Context, to, text string) error) {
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
		c.waitReceived()
	}
}

// waitReceived waits until the account has acknowledged all pending messages.
func (c *chatPartners) waitReceived() {
	c.t.Helper()
	for _, id := range c.pending {
		_, err := c.WaitAcknowledged(waitCtx(c.t), c.number, id, 0)
		c.must(err)
	}
	c.pending = nil
}

// An account is imported from another gateway while messages are queued for it, exported again, and imported once more.
// It never has to pair again, no message is lost, and no ratchet step is used twice.
func TestImportExportRoundTrip(t *testing.T) {
	t.Parallel()
	// The subtests run in sequence, because startStockClient sets a global variable of whatsmeow.
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			f := startClusterWith(t, 0, cluster.Options{Nodes: 2, Store: store}, "") // the phone sends history only with the full number of prekeys
			c := &chatPartners{fixture: f, number: cluster.NumberOf(51)}
			for number, name := range map[string]string{c.number: "the account", beto: "Beto"} {
				_, err := f.Emulator.AddPhone(waitCtx(t), number, name)
				f.must(err)
			}
			group, err := f.Emulator.AddGroup(waitCtx(t), "everybody", []string{c.number, f.ana, beto})
			f.must(err)
			c.group = group
			file := filepath.Join(t.TempDir(), "whatsapp.db")

			former := f.startStockClient(file, c.number)
			c.chat("there", former.write)
			running := exec.CommandContext(waitCtx(t), filepath.Join(built.Dir(t), "session-manager"), "import", "--from", "sqlite:"+file)
			if out, err := running.CombinedOutput(); err == nil || !strings.Contains(string(out), "stop the other gateway first") {
				t.Errorf("import from a running gateway: got %v, %s; want an error", err, out)
			}
			former.stop()
			f.waitOffline(51)
			c.write("meanwhile")

			f.runCLI("import", "--from", "sqlite:"+file, "--as", c.number+"=51", "--store", f.Store.URL(), "--yes")
			here := func(ctx context.Context, to, text string) error {
				_, _, err := f.Client().SendUntil(ctx, 51, cluster.Message{To: to, Text: text, Key: strings.ReplaceAll(text, " ", "-")})
				return err
			}
			testwait.Eventually(t, "account 51 to start automatically", func() bool {
				owner, err := f.Client().Owner(waitCtx(t), 51)
				return err == nil && owner.Owner != ""
			})
			c.chat("here", here)

			f.must(f.Client().Command(waitCtx(t), "POST", "/session/stop", ownership.Cliente(51)))
			c.write("on the way back")
			testwait.Eventually(t, "the export to succeed", func() bool {
				out, err := exec.CommandContext(waitCtx(t), filepath.Join(built.Dir(t), "session-manager"),
					"export", "51", "--to", "sqlite:"+file, "--store", f.Store.URL()).CombinedOutput()
				if err != nil && !strings.Contains(string(out), "is still stopping") {
					t.Fatalf("%v: %s", err, out)
				}
				return err == nil
			})
			f.waitOffline(51)
			back := f.startStockClient(file, "")
			c.waitReceived() // whatsmeow's own store can roll back a ratchet if it sends to a contact while receiving from it
			c.chat("there again", back.write)
			back.stop()
			f.waitOffline(51)

			// The node must not reuse its cached state of the stopped account.
			f.runCLI("import", "--from", "sqlite:"+file, "--as", c.number+"=51", "--store", f.Store.URL(), "--yes")
			_, err = f.Client().WaitReady(waitCtx(t), 51)
			f.must(err)
			c.chat("here again", here)
			f.wantNoViolations(0)
			if stats, err := f.Emulator.Stats(waitCtx(t)); err != nil || stats.Retries+stats.Conflicts > 0 {
				t.Errorf("got %d retries and %d conflicts, %v; want none", stats.Retries, stats.Conflicts, err)
			}
		})
	}
}

// After an import with --keep-source, the old gateway connects again. The node stops the account before both advance
// the same ratchets, and resumes after a start request.
func TestAccountStopsWhenKeptSourceConnects(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 0, cluster.Options{Nodes: 1, Store: cluster.SQLite})
	f.accounts = []ownership.Cliente{51}
	_, err := f.Emulator.AddPhone(waitCtx(t), cluster.NumberOf(51), "the account")
	f.must(err)
	g := f.startGateway()
	g.pair(51)
	g.stop(51)
	f.importAccount(51, g.file, "--keep-source")
	f.checkChat(51)
	g.start()
	f.must(g.Process.Connect(waitCtx(t)))
	testwait.Eventually(t, "the account to stop", func() bool {
		s, err := f.Client().Status(waitCtx(t), 51)
		return err == nil && s.State == "NOT_INITIALIZED"
	})
	g.stop(51)
	f.must(f.Client().Command(waitCtx(t), "POST", "/session/start", 51))
	_, err = f.Client().WaitReady(waitCtx(t), 51)
	f.must(err)
	f.send(f.Client(), 51, "back again")
	f.waitShownOnce(51, "back again")
	if stats, err := f.Emulator.Stats(waitCtx(t)); err != nil || stats.RatchetForks+stats.Undecryptable > 0 || stats.Conflicts != 1 {
		t.Errorf("%+v, %v", stats, err)
	}
}
