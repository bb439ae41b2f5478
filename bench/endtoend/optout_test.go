package endtoend_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/server"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/ownership"
)

// optOutByKeyword makes a phone write a keyword, and returns the event that reports the opt-out.
func (f *outboxFixture) optOutByKeyword(from, keyword string) envelope {
	f.t.Helper()
	f.hear(from, keyword)
	return f.waitEvent(f.c, func(e *envelope) bool {
		return e.Event == "contact.opted_out" && e.has(map[string]string{"lid": server.LIDOf(from) + "@lid", "keyword": keyword})
	})
}

// wantOptOuts checks the phone numbers on the opt-out list, in any order.
func (f *outboxFixture) wantOptOuts(want ...string) {
	f.t.Helper()
	var page struct {
		OptOuts []cluster.OptOut `json:"opt_outs"`
	}
	response := f.call("GET", "/opt-outs", nil, http.StatusOK, &page)
	var got []string
	for _, entry := range page.OptOuts {
		got = append(got, entry.Phone)
	}
	if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
		f.t.Errorf("got %s, want the numbers %q", response, want)
	}
}

// wantOptedOut checks that /send and the outbox reject a text to each of the addresses.
func (f *outboxFixture) wantOptedOut(addresses ...string) {
	f.t.Helper()
	for _, to := range addresses {
		for _, path := range []string{"/send", "/outbox"} {
			f.wantError("POST", path, textTo(to, "unwanted"), http.StatusForbidden, "RECIPIENT_OPTED_OUT")
		}
	}
}

func TestKeywordsOptOutAndBackIn(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		f.hear(f.ana, "baja") // no keyword is set yet
		f.set(settings{"opt_out_keywords": []string{"BAJA", "no más"}, "opt_in_keywords": []string{"alta"}, "opt_out_reply": "Listo."})
		group, err := f.Emulator.AddGroup(waitCtx(t), "friends", []string{f.ana, cluster.NumberOf(f.c)})
		f.must(err)
		f.receive(f.c, f.ana, phone.SendRequest{To: group, Text: "baja"})
		f.receive(f.c, cluster.NumberOf(f.c), phone.SendRequest{To: f.ana, Text: "baja"}) // from the account's own phone
		f.hear(f.ana, "la planta baja")
		f.deliver(f.ana, "still wanted")
		f.wantOptOuts()

		f.closeHours()
		queued := f.enqueue(textTo(f.ana, "unwanted"))
		if e := f.optOutByKeyword(f.ana, " ¡No MAS! "); !e.has(map[string]string{"phone": f.ana, "source": "keyword"}) {
			t.Errorf("got contact.opted_out with %v", e.Payload)
		}
		f.wantChat(f.ana, "baja", "still wanted", "Listo.")
		f.hear(f.ana, "Bája.")
		f.wantOptOuts(f.ana)
		f.wantOptedOut(f.ana)
		f.openHours()
		f.waitFailure(queued.ID, "failed", "RECIPIENT_OPTED_OUT")

		f.hear(f.ana, "ALTA")
		f.waitEvent(f.c, func(e *envelope) bool {
			return e.Event == "contact.opted_in" && e.has(map[string]string{"phone": f.ana, "source": "keyword", "keyword": "ALTA"})
		})
		f.wantOptOuts()
		f.deliver(f.ana, "welcome back")
		f.wantChat(f.ana, "baja", "still wanted", "Listo.", "welcome back")
		if events := f.eventsSoFar("contact.opted_out"); len(events) != 1 {
			t.Errorf("got the events %v, want one", events)
		}
	})
}

func TestImportedHistoryOptsNobodyOut(t *testing.T) {
	t.Parallel()
	testbin.Slow(t)
	// Only with the full number of prekeys does the phone send its history.
	shared := startClusterWith(t, 0, cluster.Options{Nodes: 1, Embedded: true}, "")
	f := &outboxFixture{shared, ownership.Cliente(51), shared.Nodes()[0]}
	own := cluster.NumberOf(f.c)
	_, err := f.Emulator.AddPhone(waitCtx(t), own, "Shop")
	f.must(err)
	old := f.sendInbound(f.c, "stop")
	f.wantChat(own, "stop")
	f.set(settings{"history": "recent", "opt_out_keywords": []string{"stop"}, "opt_out_reply": "Done."})
	f.link(own)
	f.wantEvent(f.c, old, "message", map[string]string{"history": "true", "text": "stop"})
	f.deliver(f.ana, "hola")
	f.wantChat(f.ana, "hola")
	f.wantOptOuts()
}

// A keyword that arrives while the account is stopped must be applied before the items that have been waiting for the start.
func TestKeywordFromTheOfflineQueueStopsWaitingItems(t *testing.T) {
	t.Parallel()
	testbin.Slow(t)
	f := joinShared(t, cluster.Postgres, 1).withOutbox()
	f.set(settings{"opt_out_keywords": []string{"stop"}})
	f.deliver(f.ana, "the first reminder")
	f.call("POST", "/session/stop", nil, http.StatusOK, nil)
	item := f.enqueue(textTo(f.ana, "the second reminder"))
	for range 300 { // so that the account is READY well before it reaches the keyword
		f.sendInbound(f.c, "hola")
	}
	f.sendInbound(f.c, "stop")
	f.call("POST", "/session/start", nil, http.StatusOK, nil)
	f.waitFailure(item.ID, "failed", "RECIPIENT_OPTED_OUT")
}

func TestOptOutAppliesToEveryAPI(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1).withOutbox()
	group, err := f.Emulator.AddGroup(waitCtx(t), "friends", []string{f.ana, cluster.NumberOf(f.c)})
	f.must(err)
	hers := f.hear(f.ana, "hola")
	poll := f.receive(f.c, f.ana, phone.SendRequest{To: cluster.NumberOf(f.c), Type: "poll",
		Poll: &phone.Poll{Name: "Day?", Options: []string{"a", "b"}}})
	earlier := f.send(f.node.Client(), f.c, "earlier")
	f.call("PUT", "/opt-outs/"+f.ana, nil, http.StatusOK, nil)

	for _, row := range []struct {
		method, path string
		body         object
	}{
		{"POST", "/send", f.fileRequest("document", []byte("a,b"))},
		{"POST", "/send", albumOf(f.ana, 2)},
		{"POST", "/messages/" + hers + "/forward", object{"to": f.ana, "chat": f.ana}},
		{"POST", "/messages/" + hers + "/reaction", object{"chat": f.ana, "emoji": "👍"}},
		{"POST", "/messages/" + hers + "/pin", object{"chat": f.ana}},
		{"POST", "/messages/" + poll + "/vote", object{"chat": f.ana, "options": []string{"a"}}},
		{"PUT", "/messages/" + earlier.MessageID, object{"chat": f.ana, "message": "edited"}},
	} {
		f.wantError(row.method, row.path, row.body, http.StatusForbidden, "RECIPIENT_OPTED_OUT")
	}
	cloud := f.call("POST", "/N/messages", object{"to": f.ana, "text": object{"body": "unwanted"}}, http.StatusForbidden, nil)
	if !strings.Contains(cloud, "opted out") {
		t.Errorf("the Cloud API responded with %s", cloud)
	}

	if again := f.send(f.node.Client(), f.c, "earlier"); again.MessageID != earlier.MessageID {
		t.Errorf("the retry of a delivered message returned %s, want %s", again.MessageID, earlier.MessageID)
	}
	f.call("DELETE", "/messages/"+earlier.MessageID+"?chat="+f.ana, nil, http.StatusOK, nil)
	f.deliver(group, "to the group")
	f.wantChat(f.ana, "", "to the group") // the deleted message has no text
}

func TestOptOutMatchesEveryAddressAndOutlastsErasure(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		lid := server.LIDOf(f.ana) + "@lid"
		addresses := []string{f.ana, withoutNine(f.ana), "+54 9 11 2222-" + f.ana[9:], f.ana + "@s.whatsapp.net", lid}
		f.set(settings{"opt_out_keywords": []string{"stop"}})
		f.optOutByKeyword(f.ana, "stop")
		f.wantOptedOut(addresses...)
		f.call("DELETE", "/contacts/"+f.ana+"/data", nil, http.StatusNoContent, nil)
		f.wantOptOuts(f.ana)
		slices.Reverse(addresses) // the LID comes first, before a number can make the account look it up again
		f.wantOptedOut(addresses...)
		f.call("DELETE", "/opt-outs/"+withoutNine(f.ana), nil, http.StatusNoContent, nil)
		f.wantOptOuts()
		f.deliver(f.ana, "wanted")
		f.wantChat(f.ana, "wanted")
	})
}

// The account learns only later that the listed address and the recipient are the same person.
func TestOptOutMatchesAnAddressThatWasUnknown(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 1).withOutbox()
	f.call("PUT", "/opt-outs/"+withoutNine(f.ana), nil, http.StatusOK, nil)
	f.hear(f.ana, "hola")
	f.wantError("POST", "/send", textTo(server.LIDOf(f.ana)+"@lid", "unwanted"), http.StatusForbidden, "RECIPIENT_OPTED_OUT")

	ben := f.addPhone("Ben")
	f.must(f.Emulator.HideNumber(waitCtx(t), ben))
	f.set(settings{"opt_out_keywords": []string{"stop"}})
	if e := f.optOutByKeyword(ben, "stop"); e.Payload["phone"] != nil {
		t.Errorf("contact.opted_out reveals a hidden number: %v", e.Payload)
	}
	f.wantError("POST", "/send", textTo(ben, "unwanted"), http.StatusForbidden, "RECIPIENT_OPTED_OUT")
}

func TestOptOutsCanBeEditedWhileTheAccountIsStopped(t *testing.T) {
	t.Parallel()
	onPostgres(t, func(t *testing.T, f *outboxFixture) {
		ben := f.addPhone("Ben")
		f.set(settings{"opt_out_reply": "only for keywords"})
		f.call("POST", "/session/stop", nil, http.StatusOK, nil)
		for _, number := range []string{f.ana, withoutNine(f.ana), ben} {
			var entry cluster.OptOut
			if response := f.call("PUT", "/opt-outs/"+number, nil, http.StatusOK, &entry); entry.Source != "api" || entry.CreatedAt.IsZero() {
				t.Errorf("got %s", response)
			}
		}
		f.wantError("PUT", "/opt-outs/nobody", nil, http.StatusBadRequest, "INVALID_RECIPIENT")
		f.wantOptOuts(f.ana, ben)
		for range 2 {
			f.call("DELETE", "/opt-outs/"+ben, nil, http.StatusNoContent, nil)
		}
		f.wantOptOuts(f.ana)

		f.call("POST", "/session/start", nil, http.StatusOK, nil)
		f.deliver(ben, "wanted")
		f.wantOptedOut(f.ana)
		f.wantChat(ben, "wanted")
		f.wantChat(f.ana)
		out, in := f.eventsSoFar("contact.opted_out"), f.eventsSoFar("contact.opted_in")
		if len(out) != 2 || len(in) != 1 || !in[0].has(map[string]string{"phone": ben, "source": "api", "keyword": "<nil>"}) {
			t.Errorf("got the events %v and %v, want one for each change", out, in)
		}
	})
}

func TestOptOutsCanBeImported(t *testing.T) {
	t.Parallel()
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		ben := f.addPhone("Ben")
		f.wantError("GET", "/opt-outs/"+ben, nil, http.StatusNotFound, "OPT_OUT_NOT_FOUND")

		numbers := []string{ben[3:], "+" + ben, "12", "120363000000000001@g.us"}
		want := []string{"added", "already_listed", "invalid", "invalid"}
		for len(numbers) < 450 || testbin.All() && len(numbers) < 10_000 {
			numbers = append(numbers, fmt.Sprint("+", 5491133300000+len(numbers)))
			want = append(want, "added")
		}
		var response struct {
			Results []struct{ Input, Result string }
		}
		f.call("POST", "/opt-outs", object{"numbers": numbers, "default_country": "AR"}, http.StatusOK, &response)
		for i, number := range numbers {
			if got := response.Results[i]; got.Input != number || got.Result != want[i] {
				t.Fatalf("%s: got %+v, want %s", number, got, want[i])
			}
		}

		f.wantError("POST", "/send", textTo(ben, "offer"), http.StatusForbidden, "RECIPIENT_OPTED_OUT")
		f.waitBody(f.c, "/opt-outs/"+ben, `"source":"api"`)
		if again := f.call("POST", "/opt-outs", object{"numbers": numbers[4:9]}, http.StatusOK, nil); strings.Contains(again, "added") {
			t.Errorf("a repeated import returned %s", again)
		}
		last := numbers[len(numbers)-1][1:]
		f.waitEvent(f.c, func(e *envelope) bool { return e.Event == "contact.opted_out" && e.Payload["phone"] == last })
		if n := f.countRows("opt_outs"); n != len(numbers)-3 {
			t.Errorf("got %d entries, want %d", n, len(numbers)-3)
		}
	})
}
