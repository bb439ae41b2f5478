package endtoend_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// historyFixture has an account that isn't linked yet, and whose phone has old messages from Ana.
type historyFixture struct {
	*fixture
	c   ownership.Cliente
	own string
	old []string // IDs, oldest first
}

type historyProgress struct {
	State             string
	Imported, Skipped int
}

// startWithOldMessages starts a private cluster, because phones send no history in the shared ones, which pair with few prekeys.
func startWithOldMessages(t *testing.T, o cluster.Options, count int) *historyFixture {
	t.Helper()
	f := startClusterWith(t, 0, o, "")
	c := newAccountID()
	f.accounts = append(f.accounts, c)
	own := cluster.NumberOf(c)
	_, err := f.Emulator.AddPhone(waitCtx(f.t), own, "Shop")
	f.must(err)

	old, err := f.Emulator.AddOldMessages(waitCtx(f.t), own, phone.OldChat{Chat: f.ana, Count: count})
	f.must(err)
	return &historyFixture{fixture: f, c: c, own: own, old: old}
}

func (f *historyFixture) link(history string) {
	f.t.Helper()
	f.patchSettings(f.runningNode(), f.c, settings{"history": history})
	_, err := f.Pair(waitCtx(f.t), f.c, f.own)
	f.must(err)
}

func (f *historyFixture) progress() historyProgress {
	f.t.Helper()
	var details struct{ History historyProgress }
	f.mustDo(f.runningNode(), "GET", "/session", f.c, nil, http.StatusOK, &details)
	return details.History
}

// waitProgress waits until the import is done or has that many messages. On a busy machine, one chunk can take minutes.
func (f *historyFixture) waitProgress(imported int) historyProgress {
	f.t.Helper()
	for {
		p := f.progress()
		if p.State == "done" || p.Imported >= imported {
			return p
		}
		f.must(testkit.Await(testCtx(f.t), "the next chunk", func(context.Context) (bool, string, error) {
			time.Sleep(200 * time.Millisecond) // frequent requests would slow the import
			return f.progress() != p, fmt.Sprint(p), nil
		}))
	}
}

func (f *historyFixture) wantDone(imported int) {
	f.t.Helper()
	if got, want := f.waitProgress(imported+1), (historyProgress{State: "done", Imported: imported}); got != want {
		f.t.Fatalf("got %+v, want %+v", got, want)
	}
}

// wantChat checks all messages of the chat with Ana, oldest first.
func (f *historyFixture) wantChat(want []string) {
	f.t.Helper()
	var got []string
	for query := ""; ; {
		var page struct {
			Messages []struct{ ID string }
			Next     string `json:"next_cursor"`
		}
		f.mustDo(f.runningNode(), "GET", "/chats/"+f.ana+"/messages?limit=100"+query, f.c, nil, http.StatusOK, &page)
		for _, m := range page.Messages {
			got = append(got, m.ID)
		}
		if page.Next == "" {
			break
		}
		query = "&cursor=" + url.QueryEscape(page.Next)
	}

	if slices.Reverse(got); !slices.Equal(got, want) {
		f.t.Errorf("the chat's %d messages differ from the wanted %d, or are in another order", len(got), len(want))
	}
}

// addSink creates a webhook, and returns its path and its endpoint.
func (f *historyFixture) addSink(config object) (string, *eventSink) {
	f.t.Helper()
	sink := &eventSink{t: f.t}
	endpoint := httptest.NewServer(sink)
	f.t.Cleanup(endpoint.Close)

	var created struct{ ID string }
	config["url"] = endpoint.URL
	f.mustDo(f.runningNode(), "POST", "/webhooks", f.c, config, http.StatusCreated, &created)
	return "/webhooks/" + created.ID, sink
}

// wantImportedBefore waits until a webhook has a live message, and checks how many imported ones it has received.
func (f *historyFixture) wantImportedBefore(sink *eventSink, live string, want int) {
	f.t.Helper()
	testwait.Eventually(f.t, "the live message", func() bool {
		return slices.ContainsFunc(sink.eventsOf(f.c), func(e envelope) bool { return e.Payload["id"] == live })
	})

	imported := slices.DeleteFunc(sink.eventsOf(f.c), func(e envelope) bool { return e.Payload["history"] != true })
	if len(imported) != want {
		f.t.Errorf("the webhook got %d imported messages, want %d", len(imported), want)
	}
}

func TestFullHistorySurvivesKilledOwner(t *testing.T) {
	t.Parallel()
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store+"/small", func(t *testing.T) {
			t.Parallel()
			importWithKill(t, store, phone.FullChunkSize+10)
		})
		t.Run(store+"/large", func(t *testing.T) {
			testbin.Slow(t)
			t.Parallel()
			importWithKill(t, store, 50_000)
		})
	}
}

func importWithKill(t *testing.T, store string, count int) {
	f := startWithOldMessages(t, cluster.Options{Nodes: 2, Store: store, NodeArgs: []string{cluster.AllowPrivate}}, count)
	_, sink := f.addSink(object{})
	chunks := (count - 1) / phone.FullChunkSize // all but the last, which the phone sends while the account is offline
	f.must(f.Emulator.SetRequestPolicy(waitCtx(t), f.own, phone.RequestPolicy{StopAfterChunks: chunks}))
	f.link("full")

	// Wait until the middle chunk is stored in part.
	whole := chunks / 2 * phone.FullChunkSize
	f.waitProgress(whole)
	testwait.Eventually(t, "a part of the next chunk", func() bool {
		status, _, err := f.do(f.runningNode(), "GET", "/messages/"+f.old[count-whole-phone.FullChunkSize], f.c)
		return err == nil && status == http.StatusOK
	})
	live := f.sendInbound(f.c, "live")
	f.wantImportedBefore(sink, live, 0)
	if p := f.progress(); p.State != "importing" || chunks > 1 && p.Imported == chunks*phone.FullChunkSize {
		t.Errorf("the live message waited for the import: %+v", p)
	}

	victim := f.owner(f.c)
	victim.Kill()
	f.must(f.Emulator.SetRequestPolicy(waitCtx(t), f.own, phone.RequestPolicy{}))
	f.waitFailover(f.accounts, victim)
	f.wantDone(count)

	f.wantChat(append(f.old, live))
	f.must(victim.Restart(waitCtx(t)))
	for n := count; n > 0; n -= 1667 {
		f.waitBody(f.c, fmt.Sprint("/messages?q=old+", n), f.old[n-1])
	}
	f.wantImportedBefore(sink, f.sendInbound(f.c, "after"), 0)
	if !slices.ContainsFunc(sink.eventsOf(f.c),
		func(e envelope) bool { return e.Event == "session.history" && e.Payload["state"] == "done" }) {
		t.Error("the webhook didn't learn that the import is done")
	}
}

func TestFullHistoryWakesOnlyWebhooksThatAsk(t *testing.T) {
	t.Parallel()
	f := startWithOldMessages(t, cluster.Options{Nodes: 2, NodeArgs: []string{cluster.AllowPrivate}}, 20)
	n := f.runningNode()
	_, asking := f.addSink(object{"history": true})
	path, restored := f.addSink(object{"history": true})
	f.mustDo(n, "PATCH", path, f.c, object{"history": "full"}, http.StatusBadRequest, nil)
	f.mustDo(n, "PATCH", path, f.c, object{"burst": object{}}, http.StatusBadRequest, nil)
	if body := f.mustDo(n, "PATCH", path, f.c, object{"history": nil}, http.StatusOK, nil); strings.Contains(body, `"history"`) {
		t.Errorf("null didn't restore the default: %s", body)
	}

	f.waitQR(f.c) // of a device that doesn't ask for the history
	empty := f.useTool("read_chat", object{"chat": f.ana}, "stored_since")
	f.link("full")
	f.wantDone(20)
	live := f.sendInbound(f.c, "live")

	f.wantImportedBefore(asking, live, 20)
	f.wantImportedBefore(restored, live, 0)
	woken := f.useTool("wait_for_message", object{"cursor": empty.StructuredContent.WaitCursor}, live).StructuredContent.Messages
	if len(woken) != 1 {
		t.Errorf("the wait returned %+v, want only the live message", woken)
	}
	f.waitBody(f.c, "/chats", `"unread":1}`)
	f.waitBody(f.c, "/overview", `"received":1}`)
}

func TestMCPSaysSinceWhenMessagesAreStored(t *testing.T) {
	t.Parallel()
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			f := startWithOldMessages(t, cluster.Options{Nodes: 2, Store: store}, 1)
			eva := f.addPhone("Eva")
			oldest := phone.OldMessage{Text: "first", At: time.Date(2020, 1, 2, 3, 4, 5, 0, time.UTC)}
			_, err := f.Emulator.AddOldMessages(waitCtx(t), f.own, phone.OldChat{Chat: eva, Messages: []phone.OldMessage{oldest}})
			f.must(err)
			f.link("full")
			f.wantDone(2)

			const since = `"stored_since":"2020-01-02T03:04:05Z"`
			f.useTool("search_messages", object{"query": "nothing"}, since)
			f.useTool("list_chats", object{}, since)
			f.useTool("read_chat", object{"chat": eva}, since)
			f.useTool("search_messages", object{"chat": f.ana}, fmt.Sprintf(`"stored_since":"%d`, time.Now().UTC().Year()-1))
		})
	}
}

func TestFullHistoryFillsOnlyFreeStorage(t *testing.T) {
	t.Parallel()
	const count = phone.FullChunkSize + 10
	f := startWithOldMessages(t, cluster.Options{Nodes: 1, Embedded: true, NodeArgs: []string{"--account-storage=1MB"}}, count)
	f.link("full")

	p := f.waitProgress(count)
	if p.Imported == 0 || p.Skipped == 0 || p.Imported+p.Skipped != count {
		t.Fatalf("got %+v, want a part of %d messages", p, count)
	}
	f.wantChat(f.old[p.Skipped:])
}

func TestFullHistoryAfterRelinkAndErasure(t *testing.T) {
	t.Parallel()
	for _, store := range []string{cluster.Postgres, cluster.SQLite} {
		t.Run(store, func(t *testing.T) {
			t.Parallel()
			f := startWithOldMessages(t, cluster.Options{Nodes: 1, Embedded: true, Store: store}, 60)
			f.link("recent")
			f.wantDone(0)
			for range 2 {
				f.must(f.Client().Command(waitCtx(t), "POST", "/session/logout", f.c))
				f.link("full")
				f.wantDone(60)
				f.wantChat(f.old)
			}

			f.must(f.Client().Command(waitCtx(t), "DELETE", "/contacts/"+f.ana+"/data", f.c))
			f.wantChat(nil)
			f.waitBody(f.c, "/messages?q=old", `"messages":[]`)

			f.must(f.Client().Command(waitCtx(t), "DELETE", "/session", f.c))
			f.waitQR(f.c)
			f.waitBody(f.c, "/session", `"history":{"state":"none","imported":0,"skipped":0,"updated_at":null}`)
		})
	}
}

func TestMessagesFromWhileUnlinkedAreNotFullHistory(t *testing.T) {
	t.Parallel()
	f := startWithOldMessages(t, cluster.Options{Nodes: 1, Embedded: true}, 1)
	f.link("none")
	f.must(f.Client().Command(waitCtx(t), "POST", "/session/logout", f.c))
	missed, err := f.Emulator.SendMessage(waitCtx(t), f.ana, f.own, "A cake, please")
	f.must(err)

	f.link("full")
	for id, want := range map[string]any{missed: nil, f.old[0]: true} {
		if got := f.waitEventOf(f.c, id).Payload; got["full_history"] != want {
			t.Errorf("got %v, want full_history %v", got, want)
		}
	}
}

func TestDevicePropertiesReplaceTheQRCode(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 0)
	c := newAccountID()
	for _, change := range []settings{{"device_name": "Shop"}, {"history": "full"}, {"history": nil}} {
		before := f.waitQR(c)
		f.patchSettings(f.nonOwner(c), c, change)
		if f.waitQR(c) == before {
			t.Errorf("%v kept the code", change)
		}
	}

	before := f.waitQR(c)
	f.patchSettings(f.nonOwner(c), c, settings{"label": "Sales"})
	if f.waitQR(c) != before {
		t.Error("the label replaced the code")
	}
}

func TestConsoleImportsHistory(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startWithOldMessages(t, cluster.Options{Nodes: 1, Embedded: true}, 123)
	b := f.browse(f.Nodes()[0], "/")
	b.startPairing(f.c)
	b.waitText("history-choice", "7 days")

	before := f.waitQR(f.c)
	b.run(chromedp.WaitEnabled("#history"), chromedp.SendKeys("#history", "F"))
	b.waitScript(fmt.Sprintf(`![undefined, %q].includes(document.querySelector("#qr")?.src)`, before))
	b.scanQRCode(f.own)
	b.waitText("history-progress", "Import finished")
	b.waitText("history-progress", "123")
}
