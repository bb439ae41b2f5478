package endtoend_test

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/fakechatwoot"
	"session-manager/node/lib/testwait"
)

// spellings returns the ways in which a caller may name the person with an Argentine mobile number.
func spellings(number string) map[string]string {
	return map[string]string{
		"digits": number, "punctuated": "0054-9-" + number[3:], "other form": withoutNine(number), "JID": number + "@s.whatsapp.net",
		"legacy JID": number + "@c.us", "LID": lidOf(number),
	}
}

// wantIn makes a request, and checks its status and a part of its response.
func (f *outboxFixture) wantIn(method, path string, body any, status int, part string) {
	f.t.Helper()
	if got := f.call(method, path, body, status, nil); !strings.Contains(got, part) {
		f.t.Errorf("%s %s %v: got %s, want %s in it", method, path, body, got, part)
	}
}

func TestEveryAddressNamesTheSamePerson(t *testing.T) {
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		for name := range spellings(f.ana) {
			number := f.addPhone("Eva")
			who := spellings(number)[name]
			id := f.hear(number, "parcel")
			queued := f.enqueue(textTo(number, "reminder", nextWeek()))

			for _, row := range []struct {
				request string // with WHO for the address
				body    any
				status  int
				want    string
			}{
				{"GET /chats/WHO/messages", nil, 200, id},
				{"GET /chats?q=WHO", nil, 200, id},
				{"GET /messages/" + id + "?chat=WHO", nil, 200, id},
				{"GET /messages?q=parcel&chat=WHO", nil, 200, id},
				{"GET /contacts/WHO", nil, 200, lidOf(number)},
				{"GET /outbox?to=WHO", nil, 200, queued.ID},
				{"DELETE /outbox?to=WHO", nil, 200, `"canceled":1`},
				{"POST /outbox", textTo(who, "later", nextWeek()), 202, ""},
				{"DELETE /outbox?to=" + number, nil, 200, `"canceled":1`},
				{"POST /send", textTo(who, "hello", object{"mentions": []string{who}, "reply_to": object{"id": id, "sender": who}}), 200, ""},
				{"GET /chats/" + number + "/messages", nil, 200, "hello"},
				{"PUT /chats/WHO/bot-pause", object{"minutes": 5}, 200, ""},
				{"POST /send", textTo(number, "bot", object{"unless_bot_paused": true}), 409, "BOT_PAUSED"},
				{"DELETE /chats/WHO/bot-pause", nil, 204, ""},
				{"POST /send", textTo(number, "bot", object{"unless_bot_paused": true}), 200, ""},
				{"POST /opt-outs", object{"numbers": []string{who}}, 200, `"phone":"` + number},
				{"GET /opt-outs/WHO", nil, 200, lidOf(number)},
				{"DELETE /opt-outs/WHO", nil, 204, ""},
				{"GET /opt-outs/" + number, nil, 404, ""},
				{"PUT /opt-outs/WHO", nil, 200, lidOf(number)},
				{"POST /send", textTo(who, "offer"), 403, "RECIPIENT_OPTED_OUT"},
				{"DELETE /contacts/WHO/data", nil, 204, ""},
				{"GET /chats/" + lidOf(number) + "/messages", nil, 200, `"messages":[]`},
			} {
				method, path, _ := strings.Cut(strings.Replace(row.request, "WHO", who, 1), " ")
				f.wantIn(method, path, row.body, row.status, row.want)
			}
		}
	})
}

func TestWebhookIgnoresAPersonByAnyAddress(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	bodies := make(chan []byte, 100)
	endpoint := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		bodies <- body
	}))
	defer endpoint.Close()

	var numbers, ignore []string
	for name := range spellings(f.ana) {
		number := f.addPhone("Eva")
		numbers = append(numbers, number)
		ignore = append(ignore, spellings(number)[name])
	}
	f.wantIn("POST", "/webhooks", object{"url": endpoint.URL, "ignore": []string{"011 5555-0101"}}, 400, "country code")
	f.call("POST", "/webhooks", object{"url": endpoint.URL, "events": []string{"message"}, "ignore": ignore}, 201, nil)

	for i, number := range numbers {
		f.hear(number, ignore[i])
	}
	id := f.hear(f.ana, "hola")
	testwait.Eventually(t, "a delivery", func() bool { return len(bodies) > 0 })
	if first := string(<-bodies); !strings.Contains(first, id) {
		t.Errorf("the webhook got %s", first)
	}
}

// hearHidden makes a new phone with a hidden number write to the account, and returns the number.
func (f *outboxFixture) hearHidden() string {
	number := f.addPhone("Eva")
	f.must(f.Emulator.HideNumber(waitCtx(f.t), number))
	f.hear(number, "hola")
	return number
}

func TestHiddenNumberIsLookedUpUnlessItIsInAList(t *testing.T) {
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		eva := f.hearHidden()
		f.enqueue(textTo(lidOf(eva), "reminder", nextWeek()))
		f.wantIn("DELETE", "/outbox?to="+eva, nil, 200, `"canceled":1`)

		eva = f.hearHidden()
		f.wantIn("POST", "/opt-outs", object{"numbers": []string{eva, f.ana}}, 200, "people who hide their number")
		f.wantIn("GET", "/opt-outs/"+eva, nil, 200, `"lid":null`)
		f.wantIn("POST", "/opt-outs", object{"numbers": []string{eva}}, 200, `"result":"already_listed","phone":"`+eva+`"}]}`)
		f.wantError("POST", "/send", textTo(lidOf(eva), "offer"), 403, "RECIPIENT_OPTED_OUT")
	})
}

func TestOptOutOfAnInvalidNumberWarns(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	numbers := []string{"(11) 98888-0007"}

	f.wantIn("POST", "/opt-outs", object{"numbers": numbers}, 200, `"phone":"11988880007","warning":"+11988880007 is not a valid number`)
	f.wantIn("POST", "/opt-outs", object{"numbers": []string{"(51) 98888-0007"}}, 200, "read as a country code")
	f.wantIn("PUT", "/opt-outs/988880007?default_country=BR", nil, 200, `"warning"`)
	f.wantIn("POST", "/opt-outs", object{"numbers": numbers, "default_country": "BR"}, 200, `"phone":"5511988880007"}]}`)
}

func (f *outboxFixture) registerAgain(number string, keepFormer bool) string {
	lid, err := f.Emulator.RegisterAgain(waitCtx(f.t), number, keepFormer)
	f.must(err)
	return lid
}

func TestMessagesFollowANumberThatRegistersAgain(t *testing.T) {
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		for _, c := range []struct {
			hasDevices, keepFormer bool
			want                   []string
		}{
			{want: []string{"one", "two"}},
			{hasDevices: true, want: []string{"one", "two"}},
			{hasDevices: true, keepFormer: true, want: []string{"two"}}, // WhatsApp acknowledges the first message
		} {
			eva := f.addPhone("Eva")
			f.hear(eva, secretWord)
			if c.hasDevices {
				f.deliver(eva, secretWord)
			}

			f.registerAgain(eva, c.keepFormer)
			f.deliver(eva, "one")
			f.deliver(eva, "two")
			for _, m := range f.wantChat(eva, c.want...) {
				f.waitBody(f.c, "/messages/"+m.ID, `"ack":2`)
			}
			if got := f.call("GET", "/chats/"+eva+"/messages", nil, 200, nil); strings.Contains(got, secretWord) {
				t.Errorf("the new account has the former one's history: %s", got)
			}
		}
	})
}

func TestQuoteDoesNotReachANumbersNewAccount(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	id := f.hear(f.ana, secretWord)
	f.deliver(f.ana, "hello")

	f.registerAgain(f.ana, false)
	f.enqueue(textTo(f.ana, "yes", object{"reply_to": object{"id": id}}))
	f.deliver(f.ana, "welcome")
	f.wantChat(f.ana, "welcome")
}

func TestNumberKeepsItsOptOutWhenItRegistersAgain(t *testing.T) {
	onBothDatabases(t, func(t *testing.T, f *outboxFixture) {
		eva := f.hearHidden()
		f.call("PUT", "/opt-outs/"+lidOf(eva), nil, 200, nil)
		f.call("GET", "/contacts/"+eva, nil, 200, nil)
		f.hear(f.ana, "hola")
		f.call("PUT", "/opt-outs/"+f.ana, nil, 200, nil)

		for _, number := range []string{eva, f.ana} {
			lid := f.registerAgain(number, false)
			f.hear(number, "new phone")
			f.wantError("POST", "/send", textTo(lid, "offer"), 403, "RECIPIENT_OPTED_OUT")

			f.call("DELETE", "/opt-outs/"+number, nil, 204, nil)
			f.deliver(number, "welcome")
		}
	})
}

func TestChatKeyReachesItsChatByTheNationalNumber(t *testing.T) {
	t.Parallel()
	f := startChatKeyFixture(t)
	country := object{"default_country": "AR"}

	f.want(200, "POST", "/send", textTo(f.ana[3:], "hello", country))
	f.want(202, "POST", "/outbox", textTo(f.ana[3:], "later", country, nextWeek()))
	f.want(200, "GET", "/outbox?default_country=AR&to="+f.ana[3:], nil, `"queued"`)
	f.wantForbidden("POST", "/send", textTo(f.eva[3:], "hello", country))
}

func TestErasureCoversTheFormOfTheNumberThatAnAgentTyped(t *testing.T) {
	t.Parallel()
	b := startForBridge(t, oneNode(cluster.SQLite)).withBridge(true)
	conversation := b.desk.StartConversation(1, fakechatwoot.Contact{Phone: "+" + withoutNine(b.ana)})

	// Only a message that hasn't left keeps the number as it was typed.
	b.closeHours()
	b.answer(deskMessage{Conversation: conversation, Content: "Your order is here"})

	b.call("DELETE", "/contacts/"+b.ana+"/data", nil, 204, nil)
	for _, table := range []string{"chatwoot_messages", "chatwoot_contacts"} {
		if n := b.countRows(table); n > 0 {
			t.Errorf("%d rows are left in %s", n, table)
		}
	}
}
