package endtoend_test

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
)

func (f *outboxFixture) callPerson(chat string) {
	f.t.Helper()
	f.call("PUT", "/chats/"+chat+"/bot-pause", object{"minutes": 60, "needs_person": true}, http.StatusOK, nil)
}

// wantWaiting checks which chats need a person, in the list of chats and in the overview.
func (f *outboxFixture) wantWaiting(want ...string) {
	f.t.Helper()
	var list struct{ Chats []struct{ Chat string } }
	body := f.call("GET", "/chats?needs_person=true", nil, http.StatusOK, &list)
	var got []string
	for _, c := range list.Chats {
		got = append(got, strings.TrimSuffix(c.Chat, "@s.whatsapp.net"))
	}
	if !slices.Equal(got, want) || strings.Count(body, `"needs_person_since":"2`) != len(want) {
		f.t.Errorf("got the waiting chats %q, want %q: %s", got, want, body)
	}

	var overview struct {
		Attention struct {
			Waiting struct{ Items []struct{ Chats int } } `json:"waiting_chats"`
		}
	}
	f.call("GET", "/overview", nil, http.StatusOK, &overview)
	if items := overview.Attention.Waiting.Items; len(items) != min(len(want), 1) || len(items) == 1 && items[0].Chats != len(want) {
		f.t.Errorf("the overview has %+v, want %d chats", items, len(want))
	}
}

func TestAChatNeedsAPersonUntilOneAnswers(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		ben := f.addPhone("Ben")
		f.hear(f.ana, "Hi")
		f.hear(ben, "I want a person")
		f.wantWaiting()

		f.callPerson(withoutNine(ben))
		f.callPerson(lidOf(ben))
		f.call("PUT", "/chats/"+ben+"/bot-pause", object{"minutes": 1}, http.StatusOK, nil)
		_, err := f.Emulator.SendMessage(waitCtx(t), ben, cluster.NumberOf(f.c), "Hello?")
		f.must(err)
		f.writeOnPhone(ben, "We are away")
		f.create("/send", textTo(ben, "Someone will answer"))
		f.wantWaiting(ben)
		f.waitBody(f.c, "/chats/"+lidOf(ben), `"needs_person_since":"2`)
		want := map[string]string{"chat": ben + "@s.whatsapp.net", "phone": ben, "lid": lidOf(ben), "reason": "requested"}
		if calls := f.eventsSoFar("chat.needs_person"); len(calls) != 1 || !calls[0].has(want) {
			t.Errorf("got %v, want one event with %v", calls, want)
		}

		f.callPerson(f.ana)
		f.wantWaiting(ben, f.ana)
		f.create("/send", textTo(lidOf(ben), "I'm here", object{"by_person": true}))
		f.wantWaiting(f.ana)
		if f.pausedUntil(ben).IsZero() {
			t.Error("the answer has ended the pause")
		}
		f.call("DELETE", "/chats/"+f.ana+"/bot-pause", nil, http.StatusNoContent, nil)
		f.wantWaiting()

		group, err := f.Emulator.AddGroup(waitCtx(t), "Club", []string{cluster.NumberOf(f.c), ben})
		f.must(err)
		f.receive(f.c, ben, phone.SendRequest{To: group, Text: "Anyone?"})
		f.callPerson(group)
		f.wantWaiting(group)
		f.writeOnPhone(group, "Yes")
		f.wantWaiting()

		f.callPerson(ben)
		f.call("DELETE", "/contacts/"+ben+"/data", nil, http.StatusNoContent, nil)
		f.hear(ben, "Hello again")
		f.wantWaiting()
		if calls := f.eventsSoFar("chat.needs_person"); len(calls) != 2 {
			t.Errorf("got %v after the erasure, want only the events of Ana and the group", calls)
		}
	})
}

func TestOwnerWritesJustAfterTheBot(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	f.set(settings{"pause_bot_minutes": 30})

	f.hear(f.ana, "Is it ready?")
	time.Sleep(5 * time.Second) // an earlier message from the phone would count as a greeting
	f.create("/send", textTo(f.ana, "No", asBot()))
	f.writeOnPhone(f.ana, "Yes, it is")
	if f.pausedUntil(f.ana).IsZero() {
		t.Error("the owner's message was taken for a greeting")
	}
}

func TestBotStopsAtItsLimitOfTurns(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	f.set(settings{"bot_turns_per_hour": 2})
	ben := f.addPhone("Ben")
	typing := "/chats/" + ben + "/typing"
	check := object{"state": "paused", "unless_bot_paused": true}

	for path, last := range map[string]object{"/send": textTo(ben, "Too many", asBot()), typing: check} {
		first := keyedRequest{"first" + path, "POST", "/send", textTo(ben, "One", asBot())}
		f.hear(ben, "We are closed")
		f.prepare(first)
		f.hear(ben, "We are closed")
		f.doKeyed(f.node, first) // a replay is not a turn, and neither is a check
		f.call("POST", typing, check, http.StatusNoContent, nil)
		f.hear(ben, "We are closed")
		f.create("/send", textTo(lidOf(ben), "Two", asBot()))
		f.create("/send", textTo(ben, "Still two", asBot()))
		f.hear(ben, "We are closed")
		f.doKeyed(f.node, first)
		f.wantWaiting()

		for range 2 {
			f.wantError("POST", path, last, http.StatusConflict, "BOT_PAUSED")
		}
		f.wantWaiting(ben)
		if left := time.Until(f.pausedUntil(ben)); left < 23*time.Hour {
			t.Errorf("%s has paused the bot for %v, want a day", path, left)
		}
		f.call("DELETE", "/chats/"+withoutNine(ben)+"/bot-pause", nil, http.StatusNoContent, nil)
	}

	f.wantChat(ben, "One", "Two", "Still two", "One", "Two", "Still two")
	if calls := f.eventsSoFar("chat.needs_person"); len(calls) != 2 || calls[0].Payload["reason"] != "turn_limit" {
		t.Errorf("got %v, want two events about the limit", calls)
	}
}

func TestBotShowsNoTypingWhereItCannotAnswer(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	ben := f.addPhone("Ben")
	path := "/chats/" + ben + "/typing"
	typing := object{"state": "typing", "unless_bot_paused": true}

	f.callPerson(ben)
	f.wantError("POST", path, typing, http.StatusConflict, "BOT_PAUSED")
	f.call("PUT", "/opt-outs/"+ben, nil, http.StatusOK, nil)
	f.wantError("POST", path, typing, http.StatusForbidden, "RECIPIENT_OPTED_OUT")
	f.call("POST", path, object{"state": "typing"}, http.StatusNoContent, nil)

	f.create("/send", textTo(f.ana, "The server has now seen all indicators"))
	events, err := f.Emulator.Events(waitCtx(t), 0)
	f.must(err)
	shown := slices.DeleteFunc(events, func(e referee.Event) bool {
		return e.Kind != referee.KindTyping || !strings.Contains(e.Peer, ben) && !strings.Contains(e.Peer, server.LIDOf(ben))
	})
	if len(shown) != 1 {
		t.Errorf("got %+v, want only the indicator without the field", shown)
	}
}

func TestConsoleOverviewLinksToWaitingChats(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 1, Embedded: true}).withOutbox()
	f.hear(f.ana, "I want a person")
	f.callPerson(f.ana)

	b := f.browse(f.node, "/#/")
	b.waitText("attention", "needs a person")
	if b.count(`#attention a[href$="/`+f.c.String()+`/inbox?needs_person=true"]`) != 1 {
		t.Error("the entry doesn't link to the inbox")
	}
}
