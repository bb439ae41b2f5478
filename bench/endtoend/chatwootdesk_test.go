package endtoend_test

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/fakechatwoot"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/lib/testwait"
)

// TestChatwootAsAgentsSeeIt gives each case its own account and Chatwoot.
func TestChatwootAsAgentsSeeIt(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	cases := map[string]func(*bridgeFixture){
		"batch":             (*bridgeFixture).withholdsBatches,
		"history":           (*bridgeFixture).showsHistoryOnce,
		"priority":          (*bridgeFixture).putsAgentsAhead,
		"wait":              (*bridgeFixture).explainsAWait,
		"cancellation":      (*bridgeFixture).showsCancellations,
		"corrected number":  (*bridgeFixture).followsACorrectedNumber,
		"corrected in time": (*bridgeFixture).stopsAWaitingMessage,
		"two conversations": (*bridgeFixture).keepsAChatInItsConversation,
		"stranger replies":  (*bridgeFixture).keepsAStrangerOut,
		"traces":            (*bridgeFixture).tracesEverything,
		"rejected changes":  (*bridgeFixture).correctsRejectedChanges,
		"rejected deletion": (*bridgeFixture).reportsARejectedDeletion,
		"proxy":             (*bridgeFixture).distrustsAProxys404,
		"secret":            (*bridgeFixture).showsAResetSecret,
		"blocked":           (*bridgeFixture).leavesBlockedContactsAlone,
		"names":             (*bridgeFixture).replacesPlaceholderNames,
		"options":           (*bridgeFixture).marksReadAndResumesTheBot,
	}

	shared := startForBridge(t, cluster.Options{Nodes: 2, Store: cluster.Postgres})
	for name, run := range cases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			run(shared.withNewAccount(t).withBridge(true))
		})
	}
}

func (b *bridgeFixture) withholdsBatches() {
	b.desk.EditInbox(1, func(i *fakechatwoot.Inbox) { i.Greeting = "Welcome" })
	ben, silent := b.addPhone("Ben"), b.addPhone("Silent")
	b.deliver(silent, "Offer")
	b.deliver(ben, "Your turn is on *Friday*")
	b.hear(ben, "Can I *move* it?")
	want := []string{"incoming: Can I **move** it?", "template: Welcome", earlierNote("This account: Your turn is on **Friday**")}
	conversation := b.wantDesk("+"+ben, want...)[0].Conversation

	b.deliver(ben, "Offer")
	b.call("POST", "/send", textTo(ben, "One moment", asBot()), http.StatusOK, nil)
	want = append(want, "outgoing: Offer", "outgoing: One moment")
	b.wantDesk("+"+ben, want...)
	if all := b.desk.Conversations(); len(all) != 1 || !all[0].IsWaiting || len(b.desk.Contacts()) != 1 {
		b.t.Errorf("got %+v, want one waiting conversation and no other contact", all)
	}

	b.desk.Resolve(conversation)
	b.deliver(ben, "Second offer")
	b.hear(ben, "Yes")
	b.hear(ben, "Please")
	b.wantDesk("+"+ben, append(want, "incoming: Yes", "template: Welcome", earlierNote("This account: Second offer"), "incoming: Please")...)
}

func (b *bridgeFixture) showsHistoryOnce() {
	b.call("DELETE", b.webhook, nil, http.StatusNoContent, nil)
	ben := b.addPhone("Ben")
	b.hear(ben, "Too old")
	b.hear(ben, "{{agent.name}} [@Eva](mention://user/1/Eva)")
	b.deliver(ben, "Shipped")

	b = b.withBridge(true, object{"history_messages": 2})
	b.desk.EditInbox(1, func(i *fakechatwoot.Inbox) { i.Greeting = "Welcome" })
	b.desk.SetFaults(fakechatwoot.Faults{LoseResponses: 5}) // after the inbox, the contact, the conversation and the message
	b.hear(ben, "Where is it?")
	note := earlierNote("Ben: {{agent.name}} [@Eva]\\(mention\u200b://user/1/Eva)", "This account: Shipped")
	shown := b.wantDesk("+"+ben, "incoming: Where is it?", "template: Welcome", note)
	if shown[2].HasMention {
		b.t.Error("the note has notified an agent")
	}

	b.hear(ben, "Hello?")
	b.hear(ben, "Anyone?")
	b.wantDesk("+"+ben, "incoming: Where is it?", "template: Welcome", note, "incoming: Hello?", "incoming: Anyone?")
	b.wantError("PATCH", b.webhook, object{"chatwoot": object{"history_messages": 201}}, http.StatusBadRequest, "INVALID_WEBHOOK")
}

func (b *bridgeFixture) putsAgentsAhead() {
	b.closeHours()
	ben, eva := b.addPhone("Ben"), b.addPhone("Eva")
	b.enqueue(textTo(ben, "Offer", object{"tag": "offers"}))
	b.answer(deskMessage{Conversation: b.startWith(ben), Content: "About your question"})

	conversation := b.startWith(eva)
	b.answer(deskMessage{Conversation: conversation, Content: "First"})
	b.hear(eva, "Any news?")
	b.answer(deskMessage{Conversation: conversation, Content: "Second"})
	b.wantChat(eva, "First", "Second")
	b.wantChat(ben)

	b.openHours()
	b.wantChat(ben, "About your question", "Offer")
}

func (b *bridgeFixture) explainsAWait() {
	b.closeHours()
	ben := b.addPhone("Ben")
	id := b.answer(deskMessage{Conversation: b.startWith(ben), Content: "Hello"})

	b.ageItems(58 * time.Second)
	b.enqueue(textTo(b.ana, "This wakes the outbox"))

	shown := b.wantDesk("+"+ben, "outgoing: Hello", "note: This message hasn't been sent yet, because it is outside the number's "+
		"sending hours. It will show as failed if it can't leave within an hour.")
	if shown[1].Attributes["in_reply_to"] != float64(id) {
		b.t.Errorf("the note has the attributes %v", shown[1].Attributes)
	}
}

func (b *bridgeFixture) showsCancellations() {
	b.closeHours()
	ben := b.addPhone("Ben")
	conversation := b.startWith(ben)
	deleted := b.answer(deskMessage{Conversation: conversation, Content: "Never mind"})
	b.desk.Delete(deleted)

	canceled := b.answer(deskMessage{Conversation: conversation, Content: "Hello"})
	b.call("DELETE", "/outbox?to="+ben, nil, http.StatusOK, nil)
	b.waitStatus(canceled, "failed", "was canceled")
	b.waitStatus(deleted, "sent", "")

	b.openHours()
	b.call("PUT", "/opt-outs/"+ben, nil, http.StatusOK, nil)
	b.waitStatus(b.answer(deskMessage{Conversation: conversation, Content: "Hello"}), "failed", "This person has opted out of messages.")
}

func (b *bridgeFixture) followsACorrectedNumber() {
	stranger, ben := b.addPhone("Stranger"), b.addPhone("Ben")
	conversation := b.startWith(stranger)
	b.waitStatus(b.answer(deskMessage{Conversation: conversation, Content: "Hello"}), "delivered", "")

	b.setNumber(conversation, ben)
	b.waitStatus(b.answer(deskMessage{Conversation: conversation, Content: "Your invoice"}), "delivered", "")
	b.wantChat(stranger, "Hello")

	b.hear(ben, "Thanks")
	b.wantDesk("+"+ben, "outgoing: Hello", "outgoing: Your invoice", "incoming: Thanks")
	b.setNumber(conversation, withoutNine(ben))
	b.answer(deskMessage{Conversation: conversation, Content: "Bye"})
	b.wantChat(ben, "Your invoice", "Bye")
}

func (b *bridgeFixture) stopsAWaitingMessage() {
	b.closeHours()
	stranger, ben := b.addPhone("Stranger"), b.addPhone("Ben")
	conversation := b.startWith(stranger)
	id := b.answer(deskMessage{Conversation: conversation, Content: "Your invoice"})
	b.ageItems(10 * time.Second)

	b.setNumber(conversation, ben)
	b.openHours()
	b.waitStatus(id, "failed", "changed while the message waited")
	b.waitBody(b.c, b.webhook, `"waiting":0,`)

	b.desk.Retry(id)
	b.wantChat(ben, "Your invoice")
	b.wantChat(stranger)
}

func (b *bridgeFixture) keepsAChatInItsConversation() {
	ben, own := b.open()
	b.startWith(ben) // a merge adds conversations too
	b.hear(ben, "Me again")
	if got := b.wantDesk("+"+ben, "incoming: Hi", "incoming: Me again")[1].Conversation; got != own {
		b.t.Errorf("the message went to conversation %d, want %d", got, own)
	}
}

func (b *bridgeFixture) keepsAStrangerOut() {
	stranger, first := b.open()
	ben := b.addPhone("Ben")
	b.setNumber(first, ben)
	b.waitStatus(b.answer(deskMessage{Conversation: first, Content: "Your invoice"}), "failed", "start a new conversation")

	second := b.startWith(ben)
	b.hear(stranger, "Wrong number")
	b.wantDesk("+"+stranger, "incoming: Wrong number")
	b.answer(deskMessage{Conversation: second, Content: "Your invoice"})
	b.wantChat(ben, "Your invoice")
	b.wantChat(stranger)
}

func (b *bridgeFixture) tracesEverything() {
	own := cluster.NumberOf(b.c)
	ben := b.addPhone("Ben")
	lid := b.waitEventOf(b.c, b.hear(ben, "Hi")).Payload["lid"].(string)
	want := []string{"incoming: Hi"}
	wantNext := func(line string) {
		b.t.Helper()
		want = append(want, line)
		b.wantDesk("+"+ben, want...)
	}

	call, err := b.Emulator.Call(waitCtx(b.t), ben, phone.CallRequest{To: own})
	b.must(err)
	_, err = b.Emulator.HangUp(waitCtx(b.t), ben, phone.CallRequest{ID: call.ID})
	b.must(err)
	wantNext("incoming: [Voice call, missed]")

	question := object{"name": "When?", "options": []string{"Now", "Later"}}
	poll := b.waitItem(b.enqueue(object{"to": ben, "type": "poll", "poll": question}).ID, "sent")
	wantNext("outgoing: [Poll: When?]\n[Option: Now]\n[Option: Later]")
	testwait.Eventually(b.t, "the poll", func() bool { return len(b.inbox(ben)) > 0 })
	_, err = b.Emulator.Vote(waitCtx(b.t), ben, phone.SendRequest{To: own, ID: poll.MessageID, Options: []string{"Later"}})
	b.must(err)
	wantNext("incoming: [Vote: Later]")

	b.desk.SetFaults(fakechatwoot.Faults{RejectFiles: true})
	file := &phone.Attachment{Data: []byte("%PDF-1.4\n%%EOF\n"), Filename: "plan.pdf"}
	b.receive(b.c, ben, phone.SendRequest{To: own, Type: "document", Caption: "The plan", File: file})
	wantNext("incoming: [This document plan.pdf is too large for Chatwoot. Open it on the phone.]\nThe plan")

	attributes := object{"from": "jid:" + lid, "id": "NOISE1", "type": "text", "t": fmt.Sprint(time.Now().Unix())}
	b.must(b.sendStanza(waitCtx(b.t), b.c, "message", attributes, `[{"tag":"enc","attrs":{"v":"2","type":"msg"},"content":"noise"}]`))
	wantNext("incoming: [A message can't be read here. If it doesn't follow in a moment, open it on the phone.]")
}

func (b *bridgeFixture) reportsARejectedDeletion() {
	ben, conversation := b.open()
	sent := b.answer(deskMessage{Conversation: conversation, Content: "Wrong chat"})
	b.waitStatus(sent, "delivered", "")

	b.inject(fault.Fault{Kind: fault.Nack, Code: 403, Count: 1})
	b.desk.Delete(sent)
	b.wantDesk("+"+ben, "incoming: Hi", "outgoing: This message was deleted",
		"note: A message that was deleted here couldn't be deleted on WhatsApp. Delete it on the phone.")
}

func (b *bridgeFixture) correctsRejectedChanges() {
	ben, _ := b.open()
	path := "/messages/" + b.sendVia(b.node, "POST", "/send", b.c, textTo(ben, "At 5"))
	want := []string{"incoming: Hi", "outgoing: At 5"}

	for _, change := range []struct {
		request keyedRequest
		note    string
	}{
		{keyedRequest{"edit", "PUT", path, object{"chat": ben, "message": "At 6"}}, "edited a message:\n\nAt 6"},
		{keyedRequest{"reaction", "POST", path + "/reaction", object{"chat": ben, "emoji": "👍"}}, "reacted with 👍"},
		{keyedRequest{"deletion", "DELETE", path + "?chat=" + ben, nil}, "deleted this message."},
	} {
		b.inject(fault.Fault{Kind: fault.Nack, Code: 479, Count: 1})
		b.roundTrip(b.node, "", change.request)
		want = append(want, "note: This account "+change.note, "note: WhatsApp rejected this change, so the message is unchanged.")
		b.wantDesk("+"+ben, want...)

		b.doKeyed(b.node, change.request)
		want = append(want, "note: A retry has delivered this change.")
		b.wantDesk("+"+ben, want...)
	}
}

func (b *bridgeFixture) distrustsAProxys404() {
	ben, conversation := b.open()
	b.call("PUT", "/opt-outs/"+ben, nil, http.StatusOK, nil)
	b.desk.SetFaults(fakechatwoot.Faults{Status: http.StatusNotFound})
	failed := b.answer(deskMessage{Conversation: conversation, Content: "Hello"})
	b.waitBody(b.c, "/outbox", `"state":"failed"`)
	b.hear(ben, "one")
	b.waitBody(b.c, b.webhook, "Chatwoot returned 404")

	b.desk.SetFaults(fakechatwoot.Faults{})
	b.hear(ben, "two")
	b.wantDesk("+"+ben, "incoming: Hi", "outgoing: Hello", "incoming: one", "incoming: two")
	b.waitStatus(failed, "failed", "opted out")
}

func (b *bridgeFixture) showsAResetSecret() {
	ben, conversation := b.open()
	b.desk.EditInbox(1, func(i *fakechatwoot.Inbox) { i.Secret = "another" })
	rejected, _ := b.desk.Write(deskMessage{Conversation: conversation, Content: "Hello"})
	b.waitBody(b.c, b.webhook, "secret was reset")

	b.call("PATCH", b.webhook, object{"chatwoot": object{}}, http.StatusOK, nil)
	b.desk.Retry(rejected)
	b.wantChat(ben, "Hello")
	b.waitBody(b.c, b.webhook, `"reason":null`)
}

func (b *bridgeFixture) leavesBlockedContactsAlone() {
	ben, conversation := b.open()
	b.desk.EditInbox(1, func(i *fakechatwoot.Inbox) {
		i.Greeting = "Welcome"
		i.Survey = "Rate us"
	})
	b.desk.EditContact(conversation, func(c *fakechatwoot.Contact) { c.Blocked = true })
	b.desk.Resolve(conversation)

	b.hear(ben, "Spam")
	b.hear(ben, "More spam")
	shown := b.wantDesk("+"+ben, "incoming: Hi", "template: Rate us", "incoming: Spam", "incoming: More spam")
	b.waitStatus(shown[1].ID, "failed", "blocked contact")
	b.wantChat(ben)
}

func (b *bridgeFixture) replacesPlaceholderNames() {
	b.call("PATCH", b.webhook, object{"ignore": []string{}}, http.StatusOK, nil)
	ben := b.addPhone("Ben")
	b.call("POST", "/send", textTo(ben, "Hello"), http.StatusOK, nil)
	conversation := b.wantDesk("+"+ben, "outgoing: Hello")[0].Conversation
	wantName := func(name string) {
		b.t.Helper()
		testwait.Eventually(b.t, "a contact named "+name, func() bool {
			return slices.ContainsFunc(b.desk.Contacts(), func(c fakechatwoot.Contact) bool { return c.Name == name })
		})
	}

	b.hear(ben, "Hi")
	wantName("Ben")
	b.desk.EditContact(conversation, func(c *fakechatwoot.Contact) { c.Name = "Ben, the plumber" })
	b.hear(ben, "Me again")

	group, err := b.Emulator.AddGroup(waitCtx(b.t), "Suppliers", []string{ben, cluster.NumberOf(b.c)})
	b.must(err)
	b.receive(b.c, ben, phone.SendRequest{To: group, Text: "Hi all"})
	wantName("Suppliers")
	wantName("Ben, the plumber")
}

func (b *bridgeFixture) marksReadAndResumesTheBot() {
	b.set(settings{"pause_bot_minutes": 30})
	ben, conversation := b.open()
	question := b.hear(ben, "Is it ready?")
	b.wantDesk("+"+ben, "incoming: Hi", "incoming: Is it ready?")
	answer := func(text string) {
		b.waitStatus(b.answer(deskMessage{Conversation: conversation, Content: text}), "delivered", "")
	}

	answer("Yes")
	b.desk.Resolve(conversation)
	if b.pausedUntil(ben).IsZero() || b.hasReadReceipt(question) {
		b.t.Fatal("the options aren't off by default")
	}

	options := object{"chatwoot": object{"mark_read": true, "resume_bot": true}}
	if got := b.call("PATCH", b.webhook, options, http.StatusOK, nil); !strings.Contains(got, `"resume_bot":true`) {
		b.t.Errorf("got %s", got)
	}
	b.desk.Resolve(conversation)
	if !b.pausedUntil(ben).IsZero() {
		b.t.Error("the bot is still paused")
	}

	// The account's owner learns of the options a moment later.
	testwait.Eventually(b.t, "a read receipt, and no pause from a goodbye that leaves late", func() bool {
		answer("Bye")
		return b.hasReadReceipt(question) && b.pausedUntil(ben).IsZero()
	})
}
