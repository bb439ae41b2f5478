package session

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
)

// textFrom returns a text to the friend.
func textFrom(origin account.Origin) account.Message {
	m := textTo(friend, "hello")
	m.Origin = origin
	return m
}

func TestMarkingAnAnsweredChatSendsReceiptsAndClearsItsMark(t *testing.T) {
	t.Parallel()
	o := newOrganizer(t)
	id := o.write(friend, mine)
	o.mustSend(o.session, "answer", textFrom(""))
	o.must(o.do(&account.ChangeChatSettings{Chat: friend, Unread: new(false)})) // sends no receipt either
	o.must(o.do(&account.ChangeChatSettings{Chat: friend, Unread: new(true)}))

	o.must(o.do(&account.MarkRead{Chat: friend}))
	if o.settings(friend).Unread {
		t.Error("the chat is still marked as unread")
	}
	o.waitReceipt(id)
}

func TestOnlyAnswersResetUnread(t *testing.T) {
	t.Parallel()
	r := newReader(t).link()
	for origin, want := range map[account.Origin]bool{
		account.OriginOutbox: true, account.OriginAutomatic: true, account.OriginPerson: false, account.OriginAPI: false,
	} {
		id := r.write(friend, mine)
		sent := r.mustSend(r.session, string(origin), textFrom(origin))
		if got := slices.Contains(r.unread(mine), id); got != want {
			t.Errorf("%s: unread is %t, want %t", origin, got, want)
		}

		event, _, err := r.db.Events.Message(t.Context(), 51, sent, "")
		if err != nil || !strings.Contains(string(event.Payload), `"origin":"`+string(origin)+`"`) {
			t.Errorf("%s: got %s, %v", origin, event.Payload, err)
		}
	}
}

func TestAThirdPersonsReceiptIsIgnored(t *testing.T) {
	t.Parallel()
	r := newReader(t).link()
	third := addPhone(t, r.fixture, "5491100000003")
	byAPI := r.mustSend(r.session, "friend", textFrom(""))
	byPhone, err := r.emu.Write(mine, phone.SendRequest{To: friend, Text: "by hand"}) // its chat must be looked up
	r.must(err)
	r.eventually("the phone's message", func() bool {
		_, found, _ := r.db.Events.Message(t.Context(), 51, byPhone, "")
		return found
	})
	own := r.waitShown(third, r.mustSend(r.session, "third", textTo(third, "hello"))).ID

	ids := []string{byAPI, byPhone, own}
	r.must(r.emu.Read(third, phone.ReadRequest{IDs: ids, To: mine, Sender: mine}))

	var acks map[string]account.Ack
	r.eventually("the valid receipt", func() bool {
		acks, _ = r.db.Events.Acks(t.Context(), 51, ids)
		return acks[own] == account.AckRead
	})
	if acks[byAPI] == account.AckRead || acks[byPhone] == account.AckRead {
		t.Errorf("got %v, want only %s read", acks, own)
	}
}

func TestAPersonMayReplyAfterAnOptOut(t *testing.T) {
	t.Parallel()
	r := newReader(t).link()
	try := func(when string, m account.Message, want error) {
		t.Helper()
		if _, err := r.trySend(r.session, when, m); !errors.Is(err, want) {
			t.Errorf("%s: got %v, want %v", when, err, want)
		}
	}
	allow := func(on bool) {
		r.changeSettings(func(s *account.Settings) {
			s.Rules = account.SendingRules{OptOutKeywords: "stop", ReplyAfterOptOut: on}
		})
	}
	reply := textFrom(account.OriginPerson)
	tagged := reply
	tagged.OutboxID = "out_1"

	allow(true)
	r.write(friend, mine)
	r.must(r.session.Do(t.Context(), &account.AddOptOut{Who: friend}))
	try("written before the opt-out", reply, account.ErrOptedOut)

	stop, err := r.emu.Write(friend, phone.SendRequest{To: mine, Text: "Stop!"})
	r.must(err)
	r.eventually("the keyword", func() bool { return slices.Contains(r.unread(mine), stop) })
	try("after a keyword", reply, account.ErrOptedOut)

	r.write(friend, mine)
	try("a bot", textFrom(""), account.ErrOptedOut)
	try("an item that is no reply", tagged, account.ErrOptedOut)
	try("a reply", reply, nil)

	allow(false)
	try("without the setting", reply, account.ErrOptedOut)

	allow(true)
	_, err = r.db.DB.Exec(t.Context(), "UPDATE events SET happened_at = happened_at - $1", account.ReplyWindow.Microseconds())
	r.must(err)
	_, err = r.db.DB.Exec(t.Context(), "UPDATE opt_outs SET created_at = 1")
	r.must(err)
	try("a day later", reply, account.ErrOptedOut)
}
