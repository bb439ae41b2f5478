package store_test

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/purge"
	"session-manager/node/store/schema"
	"session-manager/node/store/storetest"
)

// putMessage stores a message event with its protobuf. The fields in extra are added to the payload.
func putMessage(t *testing.T, a *store.Account, id string, p storetest.Person, chat types.JID, m *waE2E.Message, extra map[string]any) {
	t.Helper()
	payload := map[string]any{"id": id, "chat": chat, "from": p.PN, "phone": p.PN.User, "lid": p.LID, "text": m.GetConversation()}
	for name, value := range extra {
		payload[name] = value
	}
	text, err1 := json.Marshal(payload)
	message, err2 := proto.Marshal(m)
	err3 := a.Inbox.PutIncoming(storetest.Context(t), account.Incoming{
		MessageID: id, Sender: p.LID.String(), SenderAlt: p.PN.String(), Timestamp: time.Now(), Event: account.EventMessage,
		JSON: text, Payload: message,
	})
	if err := errors.Join(err1, err2, err3); err != nil {
		t.Fatal(err)
	}
}

// storePeople stores every kind of data that an account can have about Eva, and some about Leo. The last event is
// Eva's.
func storePeople(t *testing.T, s *store.Store, a *store.Account, device *wastore.Device, hold *ownership.Hold) {
	t.Helper()
	ctx, c := storetest.Context(t), hold.Cliente()
	for _, p := range []storetest.Person{storetest.Eva, storetest.Leo} {
		_, _, err1 := device.Contacts.PutPushName(ctx, p.LID, "name of "+p.PN.User)
		_, _, err2 := device.Contacts.PutPushName(ctx, p.PN, "name of "+p.PN.User)
		if err := errors.Join(err1, err2,
			device.LIDs.PutLIDMapping(ctx, p.LID, p.PN),
			device.Contacts.PutContactName(ctx, p.PN, "first", "full"),
			device.ChatSettings.PutPinned(ctx, p.PN, true),
			device.MsgSecrets.PutMessageSecret(ctx, storetest.GroupJID, p.LID, "G1", []byte("key")),
			device.Sessions.PutSession(ctx, p.LID.SignalAddress().String(), []byte("ratchet")),
			device.PrivacyTokens.PutPrivacyTokens(ctx, wastore.PrivacyToken{User: p.LID, Token: []byte("token"), Timestamp: time.Now()}),
			a.Timers.PutTimer(ctx, p.PN.String(), account.ChatTimer{Seconds: 86400, SetAt: time.Now()}),
			a.Files.PutFile(ctx, account.FileRecord{
				MessageID: "F1", Sender: p.LID.String(), Chat: storetest.GroupJID.String(), Message: []byte("file of " + p.PN.User)}),
			storetest.Stores(device).AddOutgoingEvent(ctx, p.LID, "OUT", "f", []byte(storetest.EvasSecret)),
		); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := s.Settings.ChangeSettings(ctx, c, func(set *account.Settings) error {
		return errors.Join(set.Watch(storetest.Leo.PN.String(), true), set.Watch(storetest.Eva.PN.String(), true))
	}); err != nil {
		t.Fatal(err)
	}
	if _, err := a.Settings.ReadSettings(ctx); err != nil {
		t.Fatal(err)
	}
	for i := range 2*purge.PersonBatchSize + 1 {
		putMessage(t, a, fmt.Sprint("EVA", i), storetest.Eva, storetest.Eva.PN, &waE2E.Message{Conversation: proto.String(storetest.EvasSecret)},
			nil)
	}
	quoted := &waE2E.ContextInfo{
		StanzaID: proto.String("EVA1"), Participant: proto.String(storetest.Eva.LID.String()),
		MentionedJID:  []string{storetest.Eva.LID.String(), storetest.Leo.LID.String()},
		QuotedMessage: &waE2E.Message{Conversation: proto.String(storetest.EvasSecret)},
	}
	putMessage(t, a, "LEO1", storetest.Leo, storetest.GroupJID, &waE2E.Message{ExtendedTextMessage: &waE2E.ExtendedTextMessage{
		Text: proto.String("call @" + storetest.Eva.LID.User), ContextInfo: quoted,
	}}, map[string]any{
		"text": "call @" + storetest.Eva.LID.User, "mentions": []string{storetest.Eva.PN.String(), storetest.Leo.PN.String()},
		"reply_to": map[string]any{"id": "EVA1", "sender": storetest.Eva.PN, "text": storetest.EvasSecret},
	})
	roster := fmt.Sprintf(`{"chat":%q,"by":{"phone":%q,"lid":%q},"participants":[
		{"phone":%[2]q,"lid":%[3]q,"role":"admin"},{"phone":%[4]q,"lid":%[5]q}]}`, storetest.GroupJID, storetest.Eva.PN.User, storetest.Eva.LID,
		storetest.Leo.PN.User, storetest.Leo.LID)
	if err := a.Log.Put(ctx, account.EventGroupJoined, time.Now(), []byte(roster)); err != nil {
		t.Fatal(err)
	}
	putMessage(t, a, "LAST", storetest.Eva, storetest.GroupJID, &waE2E.Message{Conversation: proto.String(storetest.EvasSecret)}, nil)
	if err := s.Deliveries.Save(ctx, nil, map[*ownership.Hold][]account.Delivery{hold: {
		{Webhook: "wh_1", Cliente: int64(c), Events: []int64{lastSequence(t, s, c)}, State: "dead", EventID: "evt_of_eva", Reason: "dead"},
	}}); err != nil {
		t.Fatal(err)
	}
}

// accountRows returns an account's rows in all tables, except the tables that forgetting a person doesn't touch.
func accountRows(t *testing.T, s *store.Store, c ownership.Cliente, device *wastore.Device) (rows []string) {
	t.Helper()
	for _, row := range strings.Split(storetest.DumpTables(t, s), "\n") {
		table, _, _ := strings.Cut(row, " ")
		declared, _ := schema.Find(table)
		isKept := declared.Person.Kept != ""
		if !isKept && (strings.Contains(row, fmt.Sprintf(" cliente=%d ", c)) || strings.Contains(row, "our_jid="+device.ID.String())) {
			rows = append(rows, row)
		}
	}
	return rows
}

// TestForgottenPersonIsInNoTable checks that after an account forgets a person, none of its rows has the person's
// number, LID or text. Its data about other people stays, and so does another account's data about the person.
func TestForgottenPersonIsInNoTable(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		if err := s.Webhooks.PutWebhook(ctx, account.Webhook{ID: "wh_1", Enabled: true}, account.StartPoint{}); err != nil {
			t.Fatal(err)
		}
		a, device, hold := storetest.PairedAccount(t, s, 51, 10, "5491100000051")
		b, other, otherHold := storetest.PairedAccount(t, s, 52, 10, "5491100000052")
		storePeople(t, s, b, other, otherHold)
		before := accountRows(t, s, 52, other)
		storePeople(t, s, a, device, hold)
		last := lastSequence(t, s, 51)
		files := 0
		names := []string{"541155550001@s.whatsapp.net", storetest.Eva.PN.String()} // the number as people type it, and as WhatsApp stores it
		for range 2 {                                                               // repeating it is harmless
			if err := a.Purge.ErasePerson(ctx, names, func([]byte) { files++ }); err != nil {
				t.Fatal(err)
			}
		}
		left := accountRows(t, s, 51, device)
		for _, row := range left {
			for _, trace := range []string{storetest.Eva.PN.User, storetest.Eva.LID.User, storetest.EvasSecret, "evt_of_eva"} {
				if strings.Contains(row, trace) && !strings.Contains(row, "chat_jid="+storetest.Leo.LID.String()) {
					t.Errorf("%q is left in %s", trace, row)
				}
			}
		}
		if after := accountRows(t, s, 52, other); !slices.Equal(after, before) {
			t.Errorf("another account had %d rows, and has %d", len(before), len(after))
		}
		for _, kept := range []string{
			"name of " + storetest.Leo.PN.User, "file of " + storetest.Leo.PN.User, "LEO1", `"text":"call @…"`, `"watched":"` +
				storetest.Leo.PN.String(),
		} {
			if !slices.ContainsFunc(left, func(row string) bool { return strings.Contains(row, kept) }) {
				t.Errorf("%q is lost", kept)
			}
		}
		if files < 2*purge.PersonBatchSize+2 {
			t.Errorf("%d files were dropped", files)
		}
		events, err := a.Log.Events(ctx, 0, 100)
		if err != nil || len(events) != 2 {
			t.Errorf("%d events are left, %v", len(events), err)
		}
		next, _ := storetest.Acquire(t, s, 51, 11)
		if err := next.Log.Put(ctx, account.EventStatus, time.Now(), []byte("{}")); err != nil || lastSequence(t, s, 51) <= last {
			t.Errorf("the log continues at %d, want more than %d: %v", lastSequence(t, s, 51), last, err)
		}
	})
}

// TestForgettingAnUnknownPersonChangesNothing checks that this holds even if another account knows the person.
func TestForgettingAnUnknownPersonChangesNothing(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		if err := s.Webhooks.PutWebhook(ctx, account.Webhook{ID: "wh_1", Enabled: true}, account.StartPoint{}); err != nil {
			t.Fatal(err)
		}
		a, _, _ := storetest.PairedAccount(t, s, 51, 10, "5491100000051")
		b, other, hold := storetest.PairedAccount(t, s, 52, 10, "5491100000052")
		storePeople(t, s, b, other, hold)
		before := storetest.DumpTables(t, s)
		for _, name := range []string{storetest.Eva.PN.String(), storetest.Eva.LID.String(), "5491199999999@s.whatsapp.net"} {
			if err := a.Purge.ErasePerson(ctx, []string{name}, func([]byte) { t.Error("a file was deleted") }); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
		storetest.Exec(t, s, "DELETE FROM erasures")                    // has only the time of the request
		storetest.Exec(t, s, "DELETE FROM settings WHERE cliente = 51") // with the marks
		if after := storetest.DumpTables(t, s); after != before {
			t.Errorf("rows have changed")
		}
	})
}

func TestForgottenPersonKeepsTheirTimerUnderTheirLID(t *testing.T) {
	onFilledAccount(t, func(t *testing.T, s *store.Store, a *store.Account) {
		storetest.Must(t, a.Purge.ErasePerson(storetest.Context(t), evaByPhone, func([]byte) {}))

		if timer := a.Timers.Timer(storetest.Eva.LID.String()); timer.Seconds != 86400 {
			t.Errorf("got the timer %+v", timer)
		}
		if tablesWith(t, s, storetest.Eva.PN.User)["timers"] {
			t.Error("a timer still has the number")
		}
	})
}

func TestOnlyCopiesThatNameAForgottenPersonAreDeleted(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.OpenEncrypted(t, url)
		a, device, _ := storetest.PairedAccount(t, s, 5, 10, firstNumber)
		learnPair(t, device, storetest.Eva)
		for id, text := range map[string]string{"OUT": "hola", "COPY": "call " + storetest.Eva.PN.User} {
			storetest.Must(t, device.EventBuffer.AddOutgoingEvent(storetest.Context(t), storetest.Leo.LID, id, "f", []byte(text)))
		}
		storetest.Exec(t, s, `INSERT INTO whatsmeow_retry_buffer (our_jid, chat_jid, message_id, format, plaintext, timestamp)
			SELECT our_jid, chat_jid, 'COPY' || n, format, plaintext, timestamp FROM whatsmeow_retry_buffer, `+storetest.NumbersUpTo(600)+`
			WHERE message_id = 'COPY'`)
		storetest.Must(t, a.Purge.ErasePerson(storetest.Context(t), evaByPhone, func([]byte) {}))

		if left := storetest.Column(t, s, "SELECT message_id FROM whatsmeow_retry_buffer"); !slices.Equal(left, []string{"OUT"}) {
			t.Errorf("%d copies are left, want only the other one to Leo", len(left))
		}
	})
}

func TestKeyOfAForgottenPersonsItemStillReplays(t *testing.T) {
	storetest.OnOutbox(t, func(t *testing.T, f *storetest.Outbox) {
		f.Add("a queued")
		storetest.Exec(t, f.Store, "UPDATE outbox_items SET state = 'sending' WHERE id = $1", f.Add("a sending").ID)
		sent := account.OutboxResult{ID: f.Add("a sent").ID, State: account.OutboxSent}
		f.Check(f.Account.Outbox.EndTurn(f.Ctx, account.OutboxTurn{Results: []account.OutboxResult{sent}}))

		f.Check(f.Account.Outbox.EraseChats(f.Ctx, []string{"a"}))

		for name, want := range map[string]account.OutboxState{"a queued": "canceled", "a sending": "failed", "a sent": "sent"} {
			item, replayed, err := f.Store.Outbox.Accept(f.Ctx, 5, storetest.OutboxRequest(name))
			if err != nil || !replayed || item.ID != f.IDs[name] || item.State != want || item.To != "" {
				t.Errorf("%s: got %+v, replayed: %v, %v", name, item, replayed, err)
			}
		}
	})
}
