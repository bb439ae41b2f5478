package endtoend_test

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waHistorySync"
	"go.mau.fi/whatsmeow/proto/waWeb"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// gapFixture has an account with keywords. In a cluster with few prekeys, its phone sends only the chunks that the test shares.
type gapFixture struct {
	*outboxFixture
	own string
}

func (f *outboxFixture) withGaps() *gapFixture {
	f.set(settings{"opt_out_keywords": []string{"stop"}, "opt_in_keywords": []string{"start"}})
	return &gapFixture{f, cluster.NumberOf(f.c)}
}

func (f *gapFixture) removeDevice() {
	f.t.Helper()
	devices, err := f.Emulator.Devices(waitCtx(f.t))
	f.must(err)
	for _, d := range devices {
		if strings.HasPrefix(d.Device, f.own+":") {
			f.must(f.Emulator.Unlink(waitCtx(f.t), f.own, d.Device))
		}
	}
}

func (f *gapFixture) unlink() {
	f.t.Helper()
	f.removeDevice()
	f.waitBody(f.c, "/session", `"last_phone":"`)
}

func (f *gapFixture) logOut() {
	f.t.Helper()
	f.mustCommand(f.node, "POST", "/session/logout", f.c, http.StatusOK)
}

func (f *gapFixture) write(from, text string) string {
	f.t.Helper()
	id, err := f.Emulator.SendMessage(waitCtx(f.t), from, f.own, text)
	f.must(err)
	f.inbox(f.own) // waits until the phone has it
	return id
}

func (f *gapFixture) shareLastChunk() {
	f.t.Helper()
	last := &waHistorySync.HistorySync{
		SyncType: waHistorySync.HistorySync_RECENT.Enum(), ChunkOrder: new(f.lastChunk + 1), Progress: new(uint32(100)),
	}
	f.lastChunk = 0
	f.must(f.Emulator.ShareHistory(waitCtx(f.t), f.own, last))
}

func (f *gapFixture) waitGap(state string, messages int) {
	f.t.Helper()
	want := fmt.Sprintf(`"state":%q,"messages":%d}`, state, messages)
	testwait.Eventually(f.t, want, func() bool { return strings.Contains(f.call("GET", "/session", nil, http.StatusOK, nil), want) })
}

// wantImported checks the texts and marks of the incoming messages that didn't arrive live.
func (f *gapFixture) wantImported(want ...string) {
	f.t.Helper()
	var got []string
	for _, e := range f.eventsSoFar("message") {
		marks := slices.DeleteFunc([]string{"missed", "history", "full_history"}, func(name string) bool { return e.Payload[name] != true })
		if len(marks) > 0 {
			got = append(got, fmt.Sprintf("%v %v", e.Payload["text"], marks))
		}
	}
	if !slices.Equal(got, want) {
		f.t.Errorf("got %q, want %q", got, want)
	}
}

func gapText(text string, fromMe bool, at time.Time) *waHistorySync.HistorySyncMsg {
	return &waHistorySync.HistorySyncMsg{Message: &waWeb.WebMessageInfo{
		Key:     &waCommon.MessageKey{ID: new(rand.Text()), FromMe: &fromMe},
		Message: &waE2E.Message{Conversation: &text}, MessageTimestamp: new(uint64(at.Unix())),
	}}
}

func TestGapOfAStoppedAccountIsRecovered(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	options := cluster.Options{Nodes: 2, Store: cluster.SQLite, NodeArgs: []string{"--webhook-allow-private"}}
	f := startClusterWith(t, 1, options, "").withOutbox().withGaps()
	table := f.hear(f.ana, "table for 2")
	card := f.hear(f.ana, "my card")
	question := f.sendButtons(f.ana)

	f.mustCommand(f.node, "POST", "/session/stop", f.c, http.StatusOK)
	choice := f.write(f.ana, "Tomorrow")
	f.removeDevice()
	_, err := f.Emulator.Edit(waitCtx(t), f.ana, phone.SendRequest{To: f.own, ID: table, Text: "table for 6"})
	f.must(err)
	_, err = f.Emulator.Revoke(waitCtx(t), f.ana, phone.SendRequest{To: f.own, ID: card})
	f.must(err)
	for _, text := range []string{"a", "b", "c", "d"} {
		f.write(f.ana, text)
	}

	testbin.DependOn(t, botDir)
	model := startFakeModel(t, func(context.Context, []string) (string, int) { return "Noted", http.StatusOK })
	f.startGuideBot(pythonWithClient(t, botDir+"/bot.py"), 1, model)
	_, _, err = f.do(f.node, "POST", "/session/start", f.c)
	f.must(err)
	f.link(f.own)

	f.waitGap("recovered", 5)
	f.waitChoice(choice, question, "b")
	f.must(f.WaitShownOnce(waitCtx(t), f.ana, "Noted"))
	f.waitBody(f.c, "/chats/"+f.ana+"/messages", "table for 6", `"revoked":{`)
	f.wantImported("Tomorrow [missed]", "a [missed]", "b [missed]", "c [missed]", "d [missed]")
	if edits := f.eventsSoFar("message.edited"); len(edits) != 1 {
		t.Errorf("got the edits %v, want one", edits)
	}
}

func TestGapOutlastsAnUnlinkAndAFailover(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 2, Store: cluster.Postgres}).withOutbox().withGaps()
	ben := f.addPhone("Ben")
	eva := f.addPhone("Eva")
	f.call("PUT", "/opt-outs/"+eva, nil, http.StatusOK, nil)
	f.unlink()
	at := time.Now()
	offer := f.enqueue(textTo(ben, "offer"))
	f.link(f.own)
	f.waitGap("recovering", 0)
	for _, n := range f.Nodes() {
		f.waitItemVia(n.Client(), offer.ID, "queued account")
	}
	f.unlink()
	f.link(f.own)

	f.shareChunk(1, importedChats{f.ana: {
		gapText("and tea", false, at.Add(20*time.Second)),
		gapText("Sure", true, at.Add(10*time.Second)),
	}})
	f.hear(f.addPhone("Marker"), "follows the announcement")
	f.node = f.nonOwner(f.c)
	f.failOver()
	f.shareChunk(2, importedChats{f.ana: {gapText("a cake", false, at), gapText("old", false, at.Add(-time.Minute*30))}})
	f.shareChunk(3, importedChats{ben: {gapText("stop", false, at)}})
	f.shareChunk(4, importedChats{eva: {gapText("start", false, at)}})
	f.shareLastChunk()

	f.waitGap("recovered", 5)
	f.waitFailure(offer.ID, "failed", "RECIPIENT_OPTED_OUT")
	f.wantOptOuts(ben, eva)
	f.wantImported("start [missed]", "stop [missed]", "a cake [missed history]", "and tea [missed]")
}

func TestGapIsSkippedExceptForOptOuts(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, o *outboxFixture) {
		f := o.withGaps()
		f.set(settings{"recover_missed": false})
		f.unlink()
		stop := gapText("stop", false, time.Now())
		offer := f.enqueue(textTo(f.ana, "offer"))
		f.link(f.own)
		f.shareChunk(1, importedChats{f.ana: {stop}})
		f.shareLastChunk()

		f.waitFailure(offer.ID, "failed", "RECIPIENT_OPTED_OUT")
		f.waitGap("skipped", 0)
		f.wantImported()
	})
}

func TestGapOfAShortLogoutIsRecovered(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1).withOutbox().withGaps()
	f.logOut()
	order := gapText("a cake", false, time.Now())
	f.link(f.own)
	f.shareChunk(1, importedChats{f.ana: {order}})
	f.shareLastChunk()

	f.waitGap("recovered", 1)
	f.wantImported("a cake [missed]")
}

func TestIncompleteGapIsReportedAndRecoveredByTheNextLink(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1).withOutbox().withGaps()
	ben := f.addPhone("Ben")
	f.unlink()
	at := time.Now()
	order := gapText("a cake", false, at)
	testwait.Eventually(t, "the next second", func() bool { return time.Now().Unix() > at.Unix() })
	f.link(f.own)
	lost := &waHistorySync.HistorySync{SyncType: waHistorySync.HistorySync_RECENT.Enum(), ChunkOrder: new(uint32(1))}
	lost.ProtoReflect().SetUnknown([]byte{0xc3, 0x3e, 0xc4, 0x3e}) // a protobuf group, which makes the chunk unreadable
	f.must(f.Emulator.ShareHistory(waitCtx(t), f.own, lost))
	f.shareChunk(2, importedChats{f.ana: {order}})
	f.shareLastChunk()

	f.waitGap("incomplete", 1)
	f.waitBody(f.c, "/overview", `"incomplete_gaps":{"total":1,`)
	testwait.Eventually(t, "the event", func() bool {
		all := f.eventsSoFar("session.status")
		last := all[len(all)-1].Payload
		return last["state"] == "READY" && strings.Contains(fmt.Sprint(last["last_gap"]), "state:incomplete")
	})

	f.logOut()
	offer := f.enqueue(textTo(ben, "offer"))
	f.link(f.own)
	f.shareChunk(1, importedChats{f.ana: {gapText("cancel", false, at), order}})
	f.shareChunk(2, importedChats{ben: {gapText("stop", false, at)}})
	f.shareLastChunk()

	f.waitGap("recovered", 3)
	f.waitFailure(offer.ID, "failed", "RECIPIENT_OPTED_OUT")
	f.waitBody(f.c, "/overview", `"incomplete_gaps":{"total":0,`)
	f.wantImported("a cake [missed]", "stop [missed]", "cancel [missed]")
}

func TestGapResumesAfterTheWrongPhone(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, o *outboxFixture) {
		f := o.withGaps()
		f.unlink()
		stop := gapText("stop", false, time.Now())
		f.link(f.addPhone("Another shop"))
		if body := f.call("GET", "/session", nil, http.StatusOK, nil); strings.Contains(body, "last_gap") {
			t.Errorf("another number has a gap: %s", body)
		}

		f.logOut()
		f.link(f.own)
		offer := f.enqueue(textTo(f.ana, "offer"))
		f.shareChunk(1, importedChats{f.ana: {stop}})
		f.shareLastChunk()

		f.waitGap("recovered", 1)
		f.waitFailure(offer.ID, "failed", "RECIPIENT_OPTED_OUT")
		f.wantImported("stop [missed]")
	})
}

func TestGapDoesNotRepeatExpiredMessages(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1).withOutbox().withGaps()
	f.set(settings{"history": "recent"})
	f.unlink()
	db := openDatabase(t, f.Store.URL())
	defer db.Close()
	_, err := db.Exec("INSERT INTO expired (cliente, sequence) VALUES (" + f.c.String() + `, 1)
		ON CONFLICT (cliente) DO UPDATE SET sequence = 1`)
	f.must(err)
	_, sink := (&historyFixture{fixture: f.fixture, c: f.c}).addSink(object{"events": []string{"message"}})

	f.link(f.own)
	f.shareChunk(1, importedChats{f.ana: {gapText("new", false, time.Now()), gapText("expired", false, time.Now().AddDate(0, 0, -9))}})
	f.shareLastChunk()
	testwait.Eventually(t, "a message", func() bool { return len(sink.eventsOf(f.c)) > 0 })
	if got := sink.eventsOf(f.c)[0].Payload["text"]; got != "new" {
		t.Errorf("the webhook got %q first", got)
	}
}

// recoverMissedSurvives checks that the setting outlasts the changes that release 1.0 makes to other settings.
func (f *rollingFixture) recoverMissedSurvives() func(*cluster.Node) {
	const path = "/session/settings"
	isSet := false

	return func(n *cluster.Node) {
		switch {
		case !f.isUpgraded[n]:
		case !isSet:
			f.request(n, "PATCH", path, object{"recover_missed": false}, 200)
			isSet = true
		case f.request(n, "GET", path, nil, 200)["recover_missed"] != false:
			f.t.Fatalf("%s has lost recover_missed", n.Name())
		}
	}
}
