package emulator

import (
	"crypto/rand"
	"reflect"
	"slices"
	"testing"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/util/gcmutil"
	"go.mau.fi/whatsmeow/util/hkdfutil"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
)

func TestPhonesDisplayEachMessageType(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	to := userJID(beto)
	card := "BEGIN:VCARD\nVERSION:3.0\nFN:Eva\nTEL;type=CELL;waid=5491100000009:+54 9 11 0000-0009\nEND:VCARD"
	plainCard := "BEGIN:VCARD\nFN:Bar\nitem1.TEL:+54 11 4000-0000\nEND:VCARD"
	wrap := func(m *waE2E.Message) *waE2E.FutureProofMessage { return &waE2E.FutureProofMessage{Message: m} }
	first := sendMessage(t, c, to, textMessage("primero"))
	mentioning := &waE2E.ContextInfo{
		StanzaID: &first, Participant: proto.String(server.LIDOf(ana) + "@lid"), QuotedMessage: textMessage("primero"),
		MentionedJID: []string{server.LIDOf(beto) + "@lid", beto + "@s.whatsapp.net"}, NonJIDMentions: proto.Uint32(1),
	}
	for _, k := range []struct {
		message *waE2E.Message
		want    phone.Content
	}{
		{&waE2E.Message{LocationMessage: &waE2E.LocationMessage{
			DegreesLatitude: proto.Float64(-34.6), DegreesLongitude: proto.Float64(-58.4),
			Name: proto.String("Obelisco"), Address: proto.String("9 de Julio"),
		}}, phone.Content{Type: "location", Location: &phone.Location{
			Latitude: -34.6, Longitude: -58.4, Name: "Obelisco", Address: "9 de Julio"}}},
		{&waE2E.Message{LiveLocationMessage: &waE2E.LiveLocationMessage{DegreesLatitude: proto.Float64(1), DegreesLongitude: proto.Float64(2)}},
			phone.Content{Type: "location", Location: &phone.Location{Latitude: 1, Longitude: 2}}},
		{&waE2E.Message{ContactMessage: &waE2E.ContactMessage{DisplayName: proto.String("Eva"), Vcard: &card}},
			phone.Content{Type: "contact", Contacts: []phone.Contact{{Name: "Eva", Phone: "5491100000009", VCard: card}}}},
		{&waE2E.Message{ContactsArrayMessage: &waE2E.ContactsArrayMessage{Contacts: []*waE2E.ContactMessage{
			{DisplayName: proto.String("Eva"), Vcard: &card}, {DisplayName: proto.String("Bar"), Vcard: &plainCard}}}},
			phone.Content{Type: "contact", Contacts: []phone.Contact{{Name: "Eva", Phone: "5491100000009", VCard: card},
				{Name: "Bar", Phone: "541140000000", VCard: plainCard}}}},
		{&waE2E.Message{ExtendedTextMessage: &waE2E.ExtendedTextMessage{Text: proto.String("@todos"), ContextInfo: mentioning}},
			phone.Content{Type: "text", Text: "@todos", Mentions: []string{beto, beto, "all"},
				ReplyTo: &phone.ReplyTo{ID: first, Sender: ana, Text: "primero"}}},
		{&waE2E.Message{EphemeralMessage: wrap(textMessage("se borra"))}, phone.Content{Type: "text", Text: "se borra"}},
		{&waE2E.Message{ViewOnceMessageV2: wrap(&waE2E.Message{ImageMessage: &waE2E.ImageMessage{Caption: proto.String("una vez")}})},
			phone.Content{Type: "image", Caption: "una vez", ViewOnce: true}},
		{&waE2E.Message{DocumentWithCaptionMessage: wrap(&waE2E.Message{DocumentMessage: &waE2E.DocumentMessage{Caption: proto.String("pdf")}})},
			phone.Content{Type: "document", Caption: "pdf"}},
		{&waE2E.Message{AudioMessage: &waE2E.AudioMessage{PTT: proto.Bool(true)}}, phone.Content{Type: "voice"}},
		{&waE2E.Message{AudioMessage: &waE2E.AudioMessage{}}, phone.Content{Type: "audio"}},
		{&waE2E.Message{StickerMessage: &waE2E.StickerMessage{}}, phone.Content{Type: "sticker"}},
		{&waE2E.Message{EventMessage: &waE2E.EventMessage{Name: proto.String("asado")}}, phone.Content{Type: "event"}},
	} {
		got := awaitInbox(t, e, beto, sendMessage(t, c, to, k.message), nil).Content
		got.File, got.Problem = nil, "" // covered by other tests
		if !reflect.DeepEqual(got, k.want) {
			t.Errorf("%+v, want %+v", got, k.want)
		}
	}
}

// Votes, edits and reactions can be encrypted with the secret of their target message.
func TestPhonesDecryptChangesWithMessageSecret(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	to := types.NewJID(server.LIDOf(beto), types.HiddenUserServer)
	own := types.NewJID(server.LIDOf(ana), types.HiddenUserServer)
	info := func(id string) *types.MessageInfo {
		return &types.MessageInfo{ID: id, MessageSource: types.MessageSource{Chat: to, Sender: own, IsFromMe: true}}
	}
	poll := sendMessage(t, c, to, c.BuildPollCreation("¿Cuándo?", []string{"hoy", "mañana", "nunca"}, 2))
	got := awaitInbox(t, e, beto, poll, nil)
	want := &phone.Poll{Name: "¿Cuándo?", Options: []string{"hoy", "mañana", "nunca"}, Selectable: 2}
	if got.Type != "poll" || !reflect.DeepEqual(got.Poll, want) {
		t.Fatalf("%+v", got.Poll)
	}
	for _, chosen := range [][]string{{"hoy", "nunca"}, {"mañana"}, {}} {
		vote, err := c.BuildPollVote(t.Context(), info(poll), chosen)
		if err != nil {
			t.Fatal(err)
		}
		sendMessage(t, c, to, vote)
		var want []phone.Vote
		if len(chosen) > 0 {
			want = []phone.Vote{{From: ana, Options: chosen}}
		}
		awaitInbox(t, e, beto, poll, func(m phone.Message) bool {
			return slices.EqualFunc(m.Poll.Votes, want, func(a, b phone.Vote) bool { return reflect.DeepEqual(a, b) })
		})
	}

	key := random(32)
	text := textMessage("hola")
	text.MessageContextInfo = &waE2E.MessageContextInfo{MessageSecret: key}
	id := sendMessage(t, c, to, text)
	edited, err := proto.Marshal(c.BuildEdit(to, id, textMessage("chau")).GetEditedMessage().GetMessage())
	if err != nil {
		t.Fatal(err)
	}
	iv := random(12)
	derived := hkdfutil.SHA256(key, nil, []byte(id+own.String()+own.String()+"Message Edit"), 32)
	payload, err := gcmutil.Encrypt(derived, iv, edited, nil)
	if err != nil {
		t.Fatal(err)
	}
	target := &waCommon.MessageKey{RemoteJID: proto.String(to.String()), FromMe: proto.Bool(true), ID: &id}
	sendMessage(t, c, to, &waE2E.Message{SecretEncryptedMessage: &waE2E.SecretEncryptedMessage{
		TargetMessageKey: target, EncIV: iv, EncPayload: payload, SecretEncType: waE2E.SecretEncryptedMessage_MESSAGE_EDIT.Enum()}})
	awaitInbox(t, e, beto, id, func(m phone.Message) bool { return m.Edited && m.Text == "chau" })

	encrypted, err := c.EncryptReaction(t.Context(), info(id), &waE2E.ReactionMessage{Text: proto.String("👍")})
	if err != nil {
		t.Fatal(err)
	}
	encrypted.TargetMessageKey = target
	sendMessage(t, c, to, &waE2E.Message{EncReactionMessage: encrypted})
	awaitInbox(t, e, beto, id, func(m phone.Message) bool {
		return reflect.DeepEqual(m.Reactions, []phone.Reaction{{From: ana, Emoji: "👍"}})
	})

	// An undecryptable reaction is recorded.
	encrypted.EncPayload[0] ^= 1
	awaitKind(t, e, referee.KindUndecryptable, sendMessage(t, c, to, &waE2E.Message{EncReactionMessage: encrypted}))
}

func extra(id string) whatsmeow.SendRequestExtra { return whatsmeow.SendRequestExtra{ID: id} }

func random(n int) []byte {
	b := make([]byte, n)
	_, _ = rand.Read(b) // never fails
	return b
}
