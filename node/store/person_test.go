package store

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
	"session-manager/node/store/purge"
)

// The person who is forgotten, and somebody else.
// someone is a person by both addresses.
type someone struct{ lid, pn types.JID }

var (
	eva    = someone{types.NewJID("900000000000007", types.HiddenUserServer), types.NewJID("5491155550001", types.DefaultUserServer)}
	leo    = someone{types.NewJID("900000000000008", types.HiddenUserServer), types.NewJID("5491155550008", types.DefaultUserServer)}
	circle = types.NewJID("120363000000000001", types.GroupServer)
)

// secret is in all that Eva has written, and nowhere else.
const secret = "eva's secret"

// wrote stores the event of a message, with the message as protobuf.
func wrote(t *testing.T, a *Account, id string, who someone, chat types.JID, m *waE2E.Message, more map[string]any) {
	t.Helper()
	payload := map[string]any{"id": id, "chat": chat, "from": who.pn, "phone": who.pn.User, "lid": who.lid, "text": m.GetConversation()}
	for name, value := range more {
		payload[name] = value
	}
	text, err1 := json.Marshal(payload)
	message, err2 := proto.Marshal(m)
	err3 := a.Inbox.PutIncoming(deadline(t), account.Incoming{
		MessageID: id, Sender: who.lid.String(), SenderAlt: who.pn.String(), Timestamp: time.Now(), Event: account.EventMessage,
		JSON: text, Payload: message,
	})
	if err := errors.Join(err1, err2, err3); err != nil {
		t.Fatal(err)
	}
}

// acquaint stores all that an account may have of Eva, and some of Leo. The last event is Eva's.
func acquaint(t *testing.T, s *Store, a *Account, device *wastore.Device, hold *ownership.Hold) {
	t.Helper()
	ctx, c := deadline(t), hold.Cliente()
	for _, who := range []someone{eva, leo} {
		_, _, err1 := device.Contacts.PutPushName(ctx, who.lid, "name of "+who.pn.User)
		_, _, err2 := device.Contacts.PutPushName(ctx, who.pn, "name of "+who.pn.User)
		if err := errors.Join(err1, err2,
			device.LIDs.PutLIDMapping(ctx, who.lid, who.pn),
			device.Contacts.PutContactName(ctx, who.pn, "first", "full"),
			device.ChatSettings.PutPinned(ctx, who.pn, true),
			device.MsgSecrets.PutMessageSecret(ctx, circle, who.lid, "G1", []byte("key")),
			device.Sessions.PutSession(ctx, who.lid.SignalAddress().String(), []byte("ratchet")),
			device.PrivacyTokens.PutPrivacyTokens(ctx, wastore.PrivacyToken{User: who.lid, Token: []byte("token"), Timestamp: time.Now()}),
			a.Timers.PutTimer(ctx, who.pn.String(), account.Timer{Seconds: 86400, SetAt: time.Now()}),
			a.Files.PutFile(ctx, account.FileRecord{
				MessageID: "F1", Sender: who.lid.String(), Chat: circle.String(), Message: []byte("file of " + who.pn.User)}),
			stores(device).AddOutgoingEvent(ctx, who.lid, "OUT", "f", []byte(secret)),
		); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := s.Settings.ChangeSettings(ctx, c, func(set *account.Settings) error {
		return errors.Join(set.Watch(leo.pn.String(), true), set.Watch(eva.pn.String(), true))
	}); err != nil {
		t.Fatal(err)
	}
	if _, err := a.Settings.ReadSettings(ctx); err != nil {
		t.Fatal(err)
	}
	for i := range 2*purge.PersonBatchSize + 1 {
		wrote(t, a, fmt.Sprint("EVA", i), eva, eva.pn, &waE2E.Message{Conversation: proto.String(secret)}, nil)
	}
	quoted := &waE2E.ContextInfo{
		StanzaID: proto.String("EVA1"), Participant: proto.String(eva.lid.String()), MentionedJID: []string{eva.lid.String(), leo.lid.String()},
		QuotedMessage: &waE2E.Message{Conversation: proto.String(secret)},
	}
	wrote(t, a, "LEO1", leo, circle, &waE2E.Message{ExtendedTextMessage: &waE2E.ExtendedTextMessage{
		Text: proto.String("call @" + eva.lid.User), ContextInfo: quoted,
	}}, map[string]any{
		"text": "call @" + eva.lid.User, "mentions": []string{eva.pn.String(), leo.pn.String()},
		"reply_to": map[string]any{"id": "EVA1", "sender": eva.pn, "text": secret},
	})
	roster := fmt.Sprintf(`{"chat":%q,"by":{"phone":%q,"lid":%q},"participants":[
		{"phone":%[2]q,"lid":%[3]q,"role":"admin"},{"phone":%[4]q,"lid":%[5]q}]}`, circle, eva.pn.User, eva.lid, leo.pn.User, leo.lid)
	if err := a.Log.Put(ctx, account.EventGroupJoined, time.Now(), []byte(roster)); err != nil {
		t.Fatal(err)
	}
	wrote(t, a, "LAST", eva, circle, &waE2E.Message{Conversation: proto.String(secret)}, nil)
	if err := s.Deliveries.PutDeadLetters(ctx, map[*ownership.Hold][]account.DeadLetter{hold: {
		{Webhook: "wh_1", Cliente: int64(c), Sequence: lastSequence(t, s, c), EventID: "evt_of_eva", Reason: "dead"},
	}}); err != nil {
		t.Fatal(err)
	}
}

// rowsOf returns the rows of an account in all tables, but for those that the deletion of a person leaves alone.
func rowsOf(t *testing.T, s *Store, c ownership.Cliente, device *wastore.Device) (rows []string) {
	t.Helper()
	for _, row := range strings.Split(dumpTables(t, s), "\n") {
		table, _, _ := strings.Cut(row, " ")
		isKept := slices.Contains([]string{
			"whatsmeow_sessions", "whatsmeow_identity_keys", "whatsmeow_sender_keys", "whatsmeow_privacy_tokens",
		}, table)
		if !isKept && (strings.Contains(row, fmt.Sprintf(" cliente=%d ", c)) || strings.Contains(row, "our_jid="+device.ID.String())) {
			rows = append(rows, row)
		}
	}
	return rows
}

// TestForgottenPersonIsInNoTable checks that no table has a person's number, LID or text for an account that has forgotten the person, and
// that nothing else is lost: neither what the account has of others, nor what another account has of the person.
func TestForgottenPersonIsInNoTable(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := open(t, url, "n1"), deadline(t)
		if err := s.Webhooks.PutWebhook(ctx, account.Webhook{ID: "wh_1", Enabled: true}, account.From{}); err != nil {
			t.Fatal(err)
		}
		a, device, hold := paired(t, s, 51, 10, "5491100000051")
		b, other, otherHold := paired(t, s, 52, 10, "5491100000052")
		acquaint(t, s, b, other, otherHold)
		before := rowsOf(t, s, 52, other)
		acquaint(t, s, a, device, hold)
		last := lastSequence(t, s, 51)
		files := 0
		names := []string{"541155550001@s.whatsapp.net", eva.pn.String()} // as people type the number, and as WhatsApp has it
		for range 2 {                                                     // the second time does no harm
			if err := a.Purge.ForgetPerson(ctx, names, func([]byte) { files++ }); err != nil {
				t.Fatal(err)
			}
		}
		left := rowsOf(t, s, 51, device)
		for _, row := range left {
			for _, trace := range []string{eva.pn.User, eva.lid.User, secret, "evt_of_eva"} {
				if strings.Contains(row, trace) && !strings.Contains(row, "chat_jid="+leo.lid.String()) {
					t.Errorf("%q is left in %s", trace, row)
				}
			}
		}
		if after := rowsOf(t, s, 52, other); !slices.Equal(after, before) {
			t.Errorf("another account had %d rows, and has %d", len(before), len(after))
		}
		for _, kept := range []string{
			"name of " + leo.pn.User, "file of " + leo.pn.User, "LEO1", `"text":"call @…"`, "watched=" + leo.pn.String(),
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
		next, _ := own(t, s, 51, 11)
		if err := next.Log.Put(ctx, account.EventStatus, time.Now(), []byte("{}")); err != nil || lastSequence(t, s, 51) <= last {
			t.Errorf("the log goes on with number %d after %d: %v", lastSequence(t, s, 51), last, err)
		}
	})
}

// TestForgettingAStranger checks that nothing happens for a person of whom the account has nothing, even if another account has.
func TestForgettingAStranger(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := open(t, url, "n1"), deadline(t)
		if err := s.Webhooks.PutWebhook(ctx, account.Webhook{ID: "wh_1", Enabled: true}, account.From{}); err != nil {
			t.Fatal(err)
		}
		a, _, _ := paired(t, s, 51, 10, "5491100000051")
		b, other, hold := paired(t, s, 52, 10, "5491100000052")
		acquaint(t, s, b, other, hold)
		before := dumpTables(t, s)
		for _, name := range []string{eva.pn.String(), eva.lid.String(), "5491199999999@s.whatsapp.net"} {
			if err := a.Purge.ForgetPerson(ctx, []string{name}, func([]byte) { t.Error("a file is dropped") }); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
		if after := dumpTables(t, s); after != before {
			t.Errorf("rows have changed")
		}
	})
}
