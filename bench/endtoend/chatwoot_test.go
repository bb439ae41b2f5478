package endtoend_test

import (
	"bytes"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/fakechatwoot"
	"session-manager/bench/testkit/samples"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

func TestChatwootBridge(t *testing.T) {
	t.Parallel()
	for _, store := range []string{cluster.SQLite, cluster.Postgres} {
		t.Run(store, func(t *testing.T) {
			if store == cluster.SQLite {
				testbin.Slow(t)
			}
			t.Parallel()
			b := startForBridge(t, oneNode(store)).withBridge(store == cluster.Postgres)
			b.set(settings{"pause_bot_minutes": 30})

			// The steps share the account and Chatwoot's faults, so they run in turn.
			for _, step := range []func(){
				b.showsWhatCustomersWrite, b.sendsWhatAgentsWrite, b.sendsNoNotesOrRepetitions, b.findsTheRightPerson, b.retriesOnce,
				b.withdrawsDeletedMessages, b.keepsItsQueueInAnOutage, b.overtakesReminders, b.keepsTwoBridgesApart,
			} {
				step()
			}
			b.wantNoViolations(0)
		})
	}
}

func (b *bridgeFixture) showsWhatCustomersWrite() {
	own := cluster.NumberOf(b.c)
	ben, first := b.open()
	question := b.hear(ben, "Is it {{ready}}?")
	voice := samples.OggOpus(150, 312)
	b.receive(b.c, ben, phone.SendRequest{To: own, Type: "voice", File: &phone.Attachment{Data: voice}})
	b.receive(b.c, ben, phone.SendRequest{To: own, Type: "location", Latitude: -34.6, Longitude: -58.4})
	b.call("POST", "/send", textTo(ben, "Order {{7}} is", object{"reply_to": question}), http.StatusOK, nil)
	_, err := b.Emulator.Edit(waitCtx(b.t), ben, phone.SendRequest{ID: question, Text: "Is it done?"})
	b.must(err)

	want := []string{
		"incoming: Hi", "incoming: Is it {{ready}}?", "incoming: <voice.ogg>",
		"incoming: [Location]\n<https://maps.google.com/?q=-34.6,-58.4>",
		"outgoing: Order {{7}} is", "note: Customer edited a message:\n\nIs it done?",
	}
	shown := b.wantDesk("+"+ben, want...)
	quoted := float64(shown[1].ID)
	if !bytes.Equal(shown[2].Files[0].Data, voice) || shown[4].Attributes["in_reply_to"] != quoted ||
		shown[5].Attributes["in_reply_to"] != quoted {
		b.t.Errorf("got %+v, want the voice note and two quotations", shown)
	}
	b.waitStatus(shown[4].ID, "delivered", "")

	b.desk.Resolve(first)
	b.hear(ben, "Me again")
	if shown = b.wantDesk("+"+ben, append(want, "incoming: Me again")...); shown[6].Conversation == first {
		b.t.Error("a message went into a resolved conversation")
	}
	b.wantChat(ben, "Order {{7}} is")
}

func (b *bridgeFixture) sendsWhatAgentsWrite() {
	ben, conversation := b.open()
	question := b.desk.Messages("+" + ben)[0].ID
	b.answer(deskMessage{Conversation: conversation, Type: "template", Content: "Welcome", IsAutomatic: true})
	b.wantChat(ben, "Welcome")
	if !b.pausedUntil(ben).IsZero() {
		b.t.Error("a greeting has paused the bot")
	}

	b.answer(deskMessage{Conversation: conversation, Content: "**Yes**\\\nit is", Attributes: object{"in_reply_to": question}})
	files := b.answer(deskMessage{Conversation: conversation, Content: "Your invoice", Files: []fakechatwoot.File{
		{Name: "note.ogg", Data: samples.OggOpus(150, 312), NotFound: 1},
		{Name: "factura 7.webp", Data: samples.WebP(600, 400, true, 1000)}, // only its content shows that it can't be an image
	}})
	b.answer(deskMessage{
		Conversation: conversation, Type: "template", ContentType: "input_select", Content: "Pick one", IsAutomatic: true,
		Attributes: object{"items": []object{{"title": "Red", "value": "r"}, {"title": "Blue", "value": "b"}}},
	})
	shown := b.wantChat(ben, "Welcome", "*Yes*\nit is", "", "Your invoice", "Pick one\n\n1. Red\n2. Blue")
	if shown[1].ReplyTo == nil || shown[2].File == nil || shown[3].File.Filename != "factura 7.webp" || b.pausedUntil(ben).IsZero() {
		b.t.Errorf("got %+v, want a quotation, two files and a paused bot", shown)
	}

	b.waitStatus(files, "delivered", "")
	b.must(b.Emulator.Read(waitCtx(b.t), ben, phone.ReadRequest{IDs: []string{shown[2].ID, shown[4].ID}}))
	b.waitStatus(files+1, "read", "")
	b.waitStatus(files, "delivered", "") // one of its parts is unread
	b.must(b.Emulator.Read(waitCtx(b.t), ben, phone.ReadRequest{IDs: []string{shown[3].ID}}))
	b.waitStatus(files, "read", "")

	b.answer(deskMessage{Conversation: conversation, Type: "template", ContentType: "input_csat", Content: "Rate us", IsAutomatic: true})
	testwait.Eventually(b.t, "the survey", func() bool {
		inbox := b.inbox(ben)
		return strings.HasPrefix(inbox[len(inbox)-1].Text, "Rate us "+b.desk.URL+"/survey/responses/")
	})
	if got := len(b.desk.Messages("+" + ben)); got != 6 {
		b.t.Errorf("Chatwoot has %d messages, want the 6 that were written and no echo", got)
	}
}

func (b *bridgeFixture) sendsNoNotesOrRepetitions() {
	ben, conversation := b.open()
	note := b.answer(deskMessage{Conversation: conversation, Content: "He never pays", Private: true})
	reply := b.answer(deskMessage{Conversation: conversation, Content: "Hello"})
	for _, id := range []int{note, reply, note - 1} {
		b.desk.Repeat("message_created", id)
		b.desk.Repeat("message_updated", id)
		b.desk.Retry(id)
	}
	b.answer(deskMessage{Conversation: conversation, Content: "Bye"})
	b.wantChat(ben, "Hello", "Bye")
}

func (b *bridgeFixture) findsTheRightPerson() {
	own := cluster.NumberOf(b.c)
	hidden := b.addPhone("Hidden")
	b.must(b.Emulator.HideNumber(waitCtx(b.t), hidden))
	lid := b.waitEventOf(b.c, b.hear(hidden, "Guess who")).Payload["lid"].(string)
	b.answer(deskMessage{Conversation: b.wantDesk(lid, "incoming: Guess who")[0].Conversation, Content: "No idea"})
	b.wantChat(hidden, "No idea")
	if slices.ContainsFunc(b.desk.Contacts(), func(c fakechatwoot.Contact) bool { return c.Identifier == lid && c.Phone != "" }) {
		b.t.Error("a hidden number's contact has a phone number")
	}
	b.must(b.Emulator.HideNumber(waitCtx(b.t), hidden, own))
	b.hear(hidden, "It's me")
	b.wantDesk("+"+hidden, "incoming: Guess who", "outgoing: No idea", "incoming: It's me")

	// An agent starts a chat with the other national form of a number.
	eva := b.addPhone("Eva")
	started := b.desk.StartConversation(1, fakechatwoot.Contact{Phone: "+" + withoutNine(eva)})
	b.answer(deskMessage{Conversation: started, Content: "Your order is here"})
	b.wantChat(eva, "Your order is here")
	b.hear(eva, "Thanks")
	if shown := b.wantDesk("+"+withoutNine(eva), "outgoing: Your order is here", "incoming: Thanks"); shown[1].Conversation != started {
		b.t.Error("the answer started another conversation")
	}

	migrated := b.addPhone("Migrated")
	started = b.desk.StartConversation(1, fakechatwoot.Contact{Identifier: migrated + "@s.whatsapp.net"})
	b.answer(deskMessage{Conversation: started, Content: "Hi"})
	b.wantChat(migrated, "Hi")
	b.hear(migrated, "Hello")
	if shown := b.wantDesk(migrated+"@s.whatsapp.net", "outgoing: Hi", "incoming: Hello"); shown[1].Conversation != started {
		b.t.Error("the answer of a contact without a number started another conversation")
	}

	nobody := b.answer(deskMessage{Conversation: b.desk.StartConversation(1, fakechatwoot.Contact{Identifier: "12345678"}), Content: "Hi"})
	b.waitStatus(nobody, "failed", "no phone number")
}

func (b *bridgeFixture) retriesOnce() {
	ben, conversation := b.open()
	b.desk.SetFaults(fakechatwoot.Faults{LoseCallbacks: true})
	lost, _ := b.desk.Write(deskMessage{Conversation: conversation, Content: "Lost callback"})
	b.desk.Repeat("message_updated", lost) // waits for the callbacks that the failure has caused
	b.desk.SetFaults(fakechatwoot.Faults{})
	b.desk.Retry(lost)
	b.waitStatus(lost, "delivered", "")

	b.waitBody(b.c, b.webhook, `"waiting":0,`)
	b.desk.SetFaults(fakechatwoot.Faults{LoseCallbacks: true})
	b.desk.Repeat("message_updated", lost) // marks the delivered message as failed
	b.desk.SetFaults(fakechatwoot.Faults{})
	b.desk.Repeat("message_updated", lost)
	b.waitStatus(lost, "delivered", "")

	b.call("PUT", "/opt-outs/"+ben, nil, http.StatusOK, nil)
	failed := b.answer(deskMessage{Conversation: conversation, Content: "Failed send"})
	b.waitStatus(failed, "failed", "opted out")
	b.waitBody(b.c, b.webhook, `"waiting":0,`)
	b.call("DELETE", "/opt-outs/"+ben, nil, http.StatusNoContent, nil)
	b.desk.Repeat("message_updated", failed)
	b.answer(deskMessage{Conversation: conversation, Content: "Before the retry"})
	b.desk.Retry(failed)
	b.waitStatus(failed, "delivered", "")
	b.answer(deskMessage{Conversation: conversation, Content: "Bye"})
	b.wantChat(ben, "Lost callback", "Before the retry", "Failed send", "Bye")
}

func (b *bridgeFixture) withdrawsDeletedMessages() {
	ben, conversation := b.open()
	sent := b.answer(deskMessage{Conversation: conversation, Content: "Wrong chat"})
	id := b.wantChat(ben, "Wrong chat")[0].ID
	b.desk.Delete(sent)
	b.waitBody(b.c, "/messages/"+id, `"revoked":{`)

	// Callbacks don't wait for the account.
	b.call("POST", "/session/stop", nil, http.StatusOK, nil)
	b.desk.Delete(b.answer(deskMessage{Conversation: conversation, Content: "Never mind"}))
	kept := b.answer(deskMessage{Conversation: conversation, Content: "While offline"})
	b.call("POST", "/session/start", nil, http.StatusOK, nil)
	b.waitStatus(kept, "delivered", "")
	if shown := fmt.Sprint(b.inbox(ben)); strings.Contains(shown, "Never mind") || strings.Contains(shown, "was deleted") {
		b.t.Errorf("the phone shows %s", shown)
	}
}

func (b *bridgeFixture) keepsItsQueueInAnOutage() {
	ben, _ := b.open()
	b.desk.SetFaults(fakechatwoot.Faults{Status: http.StatusUnauthorized})
	b.hear(ben, "one")
	b.hear(ben, "two")
	b.waitBody(b.c, b.webhook, "Chatwoot returned 401")

	b.desk.SetFaults(fakechatwoot.Faults{LoseResponses: 2})
	b.hear(ben, "three")
	b.wantDesk("+"+ben, "incoming: Hi", "incoming: one", "incoming: two", "incoming: three")
	b.desk.SetFaults(fakechatwoot.Faults{})
	b.waitBody(b.c, b.webhook, `"failing_since":null`, `"waiting":0,`, `"dead":0`)
	b.wantDesk("+"+ben, "incoming: Hi", "incoming: one", "incoming: two", "incoming: three")
}

func (b *bridgeFixture) overtakesReminders() {
	ben, conversation := b.open()
	b.set(settings{"outbox_pace_ms": 60_000})
	for i := range 200 {
		b.enqueue(textTo(b.ana, fmt.Sprint("reminder ", i), object{"tag": "reminders"}))
	}

	b.answer(deskMessage{Conversation: conversation, Content: "Right away"})
	b.wantChat(ben, "Right away")
	b.call("DELETE", "/outbox?tag=reminders", nil, http.StatusOK, nil)
}

// Both installations number their inboxes, conversations and messages from 1.
func (b *bridgeFixture) keepsTwoBridgesApart() {
	b.call("DELETE", b.webhook, nil, http.StatusNoContent, nil)
	b.set(settings{"outbox_pace_ms": 0})
	bridges := []*bridgeFixture{b.withBridge(false), b.withBridge(true)}
	people := []string{b.addPhone("First"), b.addPhone("Second")}

	var conversations []int
	for i, other := range bridges {
		conversations = append(conversations, other.desk.StartConversation(1, fakechatwoot.Contact{Phone: "+" + people[i]}))
		other.call("POST", other.webhook+"/pause", nil, http.StatusOK, nil) // otherwise it would copy the other's message, and count it
	}
	for i, other := range bridges {
		if id := other.answer(deskMessage{Conversation: conversations[i], Content: "For " + people[i]}); id != 1 {
			b.t.Fatalf("the message has the ID %d", id)
		}
		b.wantChat(people[i], "For "+people[i])
	}
}

func TestChatwootBridgeLosesNothingInFailovers(t *testing.T) {
	t.Parallel()
	rounds, kills := 3, 1
	if testbin.All() {
		rounds, kills = 100, 5
	}
	const people = 5
	b := startForBridge(t, cluster.Options{Nodes: 2, Store: cluster.Postgres}).withBridge(true)
	numbers, conversations := make([]string, people), make([]int, people)
	for i := range people {
		numbers[i], conversations[i] = b.open()
	}
	b.desk.SetFaults(fakechatwoot.Faults{LoseResponses: 7, LoseReceipts: 23})

	var incoming, outgoing []string
	for round := range rounds {
		question := phone.SendRequest{To: cluster.NumberOf(b.c), Text: fmt.Sprint("question ", round)}
		answer := deskMessage{Content: fmt.Sprint("answer ", round)}
		incoming = append(incoming, "incoming: "+question.Text)
		outgoing = append(outgoing, answer.Content)
		if round%5 == 1 {
			pdf := fmt.Appendf(nil, "%%PDF-1.4\n%% %d\n%%%%EOF\n", round)
			file := &phone.Attachment{Data: pdf, Filename: "q.pdf"}
			question = phone.SendRequest{To: question.To, Type: "document", Caption: question.Text, File: file}
			answer.Files = []fakechatwoot.File{{Name: "a.pdf", Data: pdf}}
			incoming[round] += " <q.pdf>"
		}

		var killed *cluster.Node
		for i, number := range numbers {
			_, err := b.Emulator.Write(waitCtx(t), number, question)
			b.must(err)
			if i == people/2 && round%(rounds/kills) == 1 {
				b.wantIncoming(numbers[0], incoming...) // the owner is in the middle of this round
				killed = b.owner(b.c)
				b.node = b.nonOwner(b.c)
				killed.Kill()
			}

			answer.Conversation = conversations[i]
			if id, ok := b.desk.Write(answer); !ok { // the agent sees that it has failed
				testwait.Eventually(t, "a successful retry", func() bool { return b.desk.Retry(id) })
			}
		}
		if killed != nil {
			b.waitFailover(b.accounts, killed)
			b.must(killed.Start(testCtx(t)))
		}
		testwait.Eventually(t, "the previous round's answers", func() bool { return len(b.inbox(numbers[0])) >= round })
	}

	for _, number := range numbers {
		b.wantIncoming(number, incoming...)
		for round, m := range b.wantChat(number, outgoing...) {
			if hasFile := m.File != nil && m.File.Problem == ""; hasFile != (round%5 == 1) {
				t.Errorf("answer %d arrived as %+v", round, m)
			}
		}
	}
	b.waitBody(b.c, b.webhook, `"waiting":0,`, `"dead":0`)
	for _, number := range numbers {
		if got := b.desk.Messages("+" + number); len(got) != 1+2*rounds || got[len(got)-1].Conversation != got[0].Conversation {
			t.Errorf("Chatwoot has %d messages of %s, want %d in one conversation", len(got), number, 1+2*rounds)
		}
	}
	b.wantNoViolations(0)
}

// wantIncoming waits until Chatwoot has these incoming messages of a customer, after the one that opened the conversation.
func (b *bridgeFixture) wantIncoming(number string, want ...string) {
	b.t.Helper()
	var got []string
	testwait.Eventually(b.t, fmt.Sprint(len(want), " messages of ", number), func() bool {
		got = nil
		for _, m := range b.desk.Messages("+" + number)[1:] {
			if m.Type == "incoming" {
				got = append(got, summarizeDesk(m))
			}
		}
		return len(got) >= len(want)
	})
	if !slices.Equal(got, want) {
		b.t.Fatalf("Chatwoot has %q, want %q", got, want)
	}
}
