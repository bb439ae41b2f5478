package endtoend_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
)

const (
	rawPoll        = `{"pollCreationMessage":{"name":"Lunch?","options":[{"optionName":"yes"},{"optionName":"no"}]}}`
	rawAddedOption = `{"pollAddOptionMessage":{"pollCreationMessageKey":{"fromMe":true,"ID":%q},"addOption":{"optionName":"maybe"}}}`
)

// callRejected makes a request whose message WhatsApp rejects.
func (f *outboxFixture) callRejected(method, path string, body any) {
	f.t.Helper()
	f.inject(fault.Fault{Kind: fault.Nack, Code: 479, Count: 1})
	f.wantError(method, path, body, 422, "SEND_REFUSED")
}

// hearRaw has Ana send a waE2E.Message that is given as JSON.
func (f *outboxFixture) hearRaw(encrypted bool, format string, args ...any) string {
	f.t.Helper()
	return f.receive(f.c, f.ana, phone.SendRequest{To: cluster.NumberOf(f.c), Raw: fmt.Appendf(nil, format, args...), Encrypted: encrypted})
}

func TestAnswersChooseOnlyWhatThePhoneShows(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	options := []object{{"id": "mon", "title": "Monday"}, {"id": "tue", "title": "Tuesday"}}
	menu := textTo(f.ana, "Wen?\n1. Monday\n2. Tuesday", object{"choices": object{"kind": "list", "options": options}})
	var quote *phone.ReplyTo
	want := func(after, text, option string) {
		t.Helper()
		for _, replyTo := range []*phone.ReplyTo{nil, quote} {
			var got struct{ Choice struct{ ID string } }
			id := f.receive(f.c, f.ana, phone.SendRequest{To: cluster.NumberOf(f.c), Text: text, ReplyTo: replyTo})
			if f.call("GET", "/messages/"+id, nil, 200, &got); got.Choice.ID != option {
				t.Errorf("after %s, %q with the quote %v chooses %q, want %q", after, text, replyTo, got.Choice.ID, option)
			}
		}
	}

	f.callRejected("POST", "/send", menu)
	want("a rejected menu", "1", "")

	quote = &phone.ReplyTo{ID: f.sendVia(f.node, "POST", "/send", f.c, menu)}
	f.waitContent(quote.ID)
	path := "/messages/" + quote.ID
	moved := object{"chat": f.ana, "message": "When?\n1. Tuesday\n2. Wednesday"}
	f.callRejected("PUT", path, moved)
	f.callRejected("DELETE", path+"?chat="+f.ana, nil)
	want("rejected changes", "1", "mon")
	f.callRejected("POST", "/send", textTo(f.ana, "Hello?"))
	want("a rejected later message", "1", "mon")
	f.callRejected("POST", "/send", menu)
	want("a rejected later menu", "1", "mon")

	f.call("PUT", path, object{"chat": f.ana, "message": "When?\n1. Monday\n2. Tuesday"}, 200, nil)
	want("a correction", "2", "tue")
	f.call("PUT", path, moved, 200, nil)
	for text, option := range map[string]string{"1": "", "2": "", "monday": "", "tuesday": "tue"} {
		want("an edit", text, option)
	}

	f.call("DELETE", path+"?chat="+f.ana, nil, 200, nil)
	want("a deletion", "tuesday", "")
}

// A tap can cross the deletion of its menu.
func TestATapOnADeletedMenuChoosesNothing(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	choices := object{"kind": "buttons", "native": true, "options": []object{{"id": "mon", "title": "Monday"}}}
	menu := f.sendVia(f.node, "POST", "/send", f.c, textTo(f.ana, "1. Monday", object{"choices": choices}))
	const tap = `{"templateButtonReplyMessage":{"selectedID":"mon","selectedDisplayText":"Monday","contextInfo":{"stanzaID":%q}}}`
	want := func(option string) {
		t.Helper()
		var got struct {
			Text   string
			Choice struct{ ID string }
		}
		if f.call("GET", "/messages/"+f.hearRaw(false, tap, menu), nil, 200, &got); got.Text != "Monday" || got.Choice.ID != option {
			t.Errorf("got %+v, want the title as a text, and the option %q", got, option)
		}
	}

	f.callRejected("DELETE", "/messages/"+menu+"?chat="+f.ana, nil)
	want("mon")
	f.call("DELETE", "/messages/"+menu+"?chat="+f.ana, nil, 200, nil)
	want("")
}

func TestRejectedChangesLeaveAMessageUnchanged(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	poll := object{"to": f.ana, "type": "poll", "poll": object{"name": "When?", "options": []string{"now", "later"}}}
	path := "/messages/" + f.sendVia(f.node, "POST", "/send", f.c, poll)

	f.callRejected("POST", path+"/vote", object{"chat": f.ana, "options": []string{"now"}})
	f.wantIn("GET", path, nil, 200, "[Option: now]")
	f.callRejected("DELETE", path+"?chat="+f.ana, nil)
	f.wantIn("GET", path, nil, 200, `"revoked":null`)

	f.call("DELETE", path+"?chat="+f.ana, nil, 200, nil)
	f.wantIn("GET", path, nil, 200, "[Deleted message]")
}

func TestMessagesHaveTheirLatestReadableContent(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, oneNode(cluster.SQLite)).withOutbox() // a shared referee would blame other tests for the unreadable edit
	const edit = `{"protocolMessage":{"type":"MESSAGE_EDIT","key":{"fromMe":true,"ID":%q},"editedMessage":%s}}`
	want := func(id, part string) {
		t.Helper()
		f.wantIn("GET", "/messages/"+id, nil, 200, part)
	}

	event := f.hearRaw(false, `{"eventMessage":{"name":"Party","startTime":1900000000}}`)
	f.hearRaw(true, edit, event, `{"eventMessage":{"name":"Party","startTime":2000000000,"location":{"name":"Harbor"}}}`)
	want(event, "[Event: 2033-05-18")
	f.wantIn("GET", "/messages?q=harbor", nil, 200, event)
	f.hearRaw(true, edit, event, `{"eventMessage":{"name":"Party","isCanceled":true}}`)
	want(event, "[Event: canceled]")

	poll := f.hearRaw(false, rawPoll)
	f.hearRaw(true, edit, poll, strings.Replace(rawPoll, "Lunch", "Dinner", 1))
	f.hearRaw(true, rawAddedOption, poll)
	var vote string
	testwait.Eventually(t, "the account's phone to offer the added option", func() bool {
		vote, _ = f.Emulator.Vote(waitCtx(t), cluster.NumberOf(f.c), phone.SendRequest{ID: poll, Options: []string{"maybe"}})
		return vote != ""
	})
	f.waitEventOf(f.c, vote)
	want(poll, `[Poll: Dinner?]\n[Option: yes]\n[Option: no]\n[Option: maybe, 1 vote]`)
	want(poll, `"poll":{"name":"Dinner?","options":["yes","no","maybe"]`)
	f.wantIn("GET", "/messages?q=maybe", nil, 200, poll)

	text := f.hear(f.ana, "at 5")
	f.hearRaw(false, edit, text, `{"conversation":"at 6"}`)
	f.hearRaw(false, `{"secretEncryptedMessage":{"secretEncType":"MESSAGE_EDIT","targetMessageKey":{"fromMe":true,"ID":%q}}}`, text)
	want(text, `[Earlier version: only the phone can show the latest edit]\nat 6`)
	want(text, `"unreadable_edit":true`)
}

func TestInboxShowsAMessagesCurrentState(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	mistake := f.sendVia(f.node, "POST", "/send", f.c, textTo(f.ana, "Wrong chat"))
	f.callRejected("DELETE", "/messages/"+mistake+"?chat="+f.ana, nil)
	f.hearRaw(true, rawAddedOption, f.hearRaw(false, rawPoll))

	b := f.browseInbox(f.c, "/"+f.ana)
	b.waitText("messages", "maybe")
	b.run(chromedp.Click(bubble(mistake)+" .inbox-delete"), chromedp.Click("dialog [type=submit]"))
	f.waitInbox(mistake, func(m *phone.Message) bool { return m.Revoked })
}

func TestAgentsAndAssistantsSeeThatAMessageDisappears(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.SQLite, 1).withOutbox()
	f.hearRaw(false, `{"extendedTextMessage":{"text":"My address","contextInfo":{"expiration":86400}}}`)

	f.useTool("read_chat", object{"chat": f.ana}, "disappears_at")
	f.browseInbox(f.c, "/"+f.ana).waitText("messages", "Disappearing")
}

// Release 1.0 doesn't show an added option, but still returns the poll.
func (f *rollingFixture) pollsWithAddedOptionsAreRead() func(*cluster.Node) {
	return func(n *cluster.Node) {
		o := &outboxFixture{fixture: f.fixture, c: f.accounts[0], node: n}
		poll := o.hearRaw(false, rawPoll)
		o.hearRaw(true, rawAddedOption, poll)
		o.wantIn("GET", "/messages/"+poll, nil, 200, "[Poll: Lunch?]")
	}
}
