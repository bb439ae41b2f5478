package endtoend_test

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

type usageRow struct {
	Cliente   ownership.Cliente `json:"cliente_id"`
	Sent      int               `json:"sent"`
	FromPhone int               `json:"sent_from_phone"`
	Received  int               `json:"received"`
	DeletedAt string            `json:"deleted_at"`
}

// usage returns the usage of an account, or of all for 0, once it includes everything that was stored before the call.
func (f *fixture) usage(n *cluster.Node, c ownership.Cliente) []usageRow {
	f.t.Helper()
	var report struct {
		Usage        []usageRow
		CountedUntil time.Time `json:"counted_until"`
	}

	start := time.Now()
	testwait.Eventually(f.t, "the usage to be counted", func() bool {
		report.Usage = nil
		f.mustDo(n, "GET", "/usage?since=2020-01-01", c, nil, 200, &report)
		return report.CountedUntil.After(start)
	})
	return report.Usage
}

func TestUsageEqualsTheEmulatorsCounts(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	size := struct{ accounts, kills, turnsPerKill int }{4, 2, 3}
	if testbin.All() {
		size.accounts = 50
		size.kills = 5
		size.turnsPerKill = 10
	}
	f := startCluster(t, size.accounts, cluster.Options{Nodes: 3, Store: cluster.Postgres})

	for round := range size.kills {
		f.converseDuringKill(round, size.turnsPerKill)
	}

	// These messages are deleted immediately, usually before the background count.
	erased := f.accounts[0]
	deleted := f.accounts[1]
	for _, c := range f.accounts {
		id, err := f.Emulator.SendMessage(waitCtx(t), cluster.NumberOf(c), f.ana, "from the phone")
		f.must(err)
		f.waitEventOf(c, id)

		switch c {
		case erased:
			f.deleteUntilErased(c, "/contacts/"+f.ana+"/data")
		case deleted:
			f.deleteUntilErased(c, "/session")
		}
	}

	rows := f.usage(f.runningNode(), 0)
	if len(rows) != size.accounts {
		t.Fatalf("got %+v, want %d accounts", rows, size.accounts)
	}

	inbox, err := f.Emulator.Inbox(waitCtx(t), f.ana)
	f.must(err)
	shown := make(map[string]int)
	for _, m := range inbox {
		if m.Text != "from the phone" {
			shown[m.From]++
		}
	}

	for _, got := range rows {
		want := usageRow{got.Cliente, shown[cluster.NumberOf(got.Cliente)], 1, size.kills * size.turnsPerKill, got.DeletedAt}
		if got != want || (got.DeletedAt != "") != (got.Cliente == deleted) {
			t.Errorf("got %+v, want %+v, and only account %d as deleted", got, want, deleted)
		}
	}
}

// converseDuringKill makes every account receive and send a number of messages, and kills an owner in the middle.
func (f *fixture) converseDuringKill(round, turns int) {
	victim := f.owner(f.accounts[round])
	owned := f.ownedBy(victim)
	survivors := f.Client(victim)
	ctx := testCtx(f.t)

	var started atomic.Int64
	var conversations sync.WaitGroup
	for _, c := range f.accounts {
		conversations.Go(func() {
			for turn := range turns {
				if int(started.Add(1)) == len(f.accounts)*turns/2 {
					victim.Kill()
				}

				text := fmt.Sprintf("turn %d of round %d", turn, round)
				_, err := f.Emulator.SendMessage(ctx, f.ana, cluster.NumberOf(c), text)
				if err == nil {
					_, _, err = survivors.SendUntil(ctx, c, f.message(c, text))
				}
				if err != nil {
					f.t.Errorf("account %d, %s: %v", c, text, err)
				}
			}
		})
	}
	conversations.Wait()

	f.waitFailover(owned, victim)
	f.must(victim.Restart(waitCtx(f.t)))
	f.must(victim.Client().WaitMember(waitCtx(f.t), victim.Name(), true))
}

func TestConsoleShowsAndDownloadsUsage(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	f := startCluster(t, 2, oneNode(cluster.SQLite))
	c := f.accounts[0]
	f.send(f.Client(), c, "hello")
	f.usage(f.runningNode(), c)

	b := f.browse(f.runningNode(), "/#/accounts")
	b.waitText("accounts", "No messages")
	b.run(chromedp.WaitVisible(fmt.Sprintf(`[data-key="%d"] .usage-recent`, c)))
	b.open(fmt.Sprintf("#/accounts/%d/usage", c))
	b.waitText("total-sent", "1")

	b.waitScript(`!!(URL.createObjectURL = file => void file.text().then(text => window.saved = text))`)
	b.run(chromedp.Click("#download-usage"), chromedp.Click("dialog [name=separator]"), chromedp.Click("dialog [type=submit]"))
	b.waitScript(fmt.Sprintf(`!!window.saved?.includes("\n%d;;1;0;0;")`, c))
}

// usageIsCounted erases a message immediately, which counts it under either release.
func (f *rollingFixture) usageIsCounted() func(*cluster.Node) {
	return func(n *cluster.Node) {
		if !f.isUpgraded[n] {
			return
		}

		c := f.accounts[0]
		received := func() (sum int) {
			var report struct{ Usage []usageRow }
			f.mustDo(n, "GET", "/usage?since=2020-01-01", c, nil, 200, &report)
			for _, row := range report.Usage {
				sum += row.Received
			}
			return sum
		}

		before := received()
		leo := f.addPhone("Leo")
		_, err := f.Emulator.SendMessage(waitCtx(f.t), leo, cluster.NumberOf(c), "count me")
		f.must(err)
		f.waitBody(c, "/chats/"+leo+"/messages", "count me")
		f.mustDo(n, "DELETE", "/contacts/"+leo+"/data", c, nil, 204, nil)

		if after := received(); after <= before {
			f.t.Fatalf("%s counts %d received messages, want more than %d", n.Name(), after, before)
		}
	}
}
