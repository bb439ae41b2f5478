package payload

import (
	"encoding/json"
	"math"
	"reflect"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
)

// testPeople knows the account (51, LID 510) and Ana (52, LID 520). For 99, only the LID 990 is known.
var testPeople = People{
	Own: types.NewJID("51", types.DefaultUserServer), OwnLID: types.NewJID("510", types.HiddenUserServer),
	Other: func(jid types.JID) types.JID {
		switch jid {
		case types.NewJID("52", types.DefaultUserServer):
			return types.NewJID("520", types.HiddenUserServer)
		case types.NewJID("520", types.HiddenUserServer):
			return types.NewJID("52", types.DefaultUserServer)
		}
		return types.EmptyJID
	},
}

var noon = time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)

func from(jid string, chat string) *types.MessageInfo {
	sender, _ := types.ParseJID(jid)
	where, _ := types.ParseJID(chat)
	return &types.MessageInfo{ID: "ID1", Timestamp: noon, PushName: "Ana", MessageSource: types.MessageSource{
		Sender: sender, Chat: where, IsFromMe: testPeople.isSelf(sender), IsGroup: where.Server == types.GroupServer}}
}

// checkJSON compares two JSON texts by value.
func checkJSON(t *testing.T, name string, got []byte, want string) {
	t.Helper()
	var g, w any
	if err := json.Unmarshal(got, &g); err != nil {
		t.Fatalf("%s: %v: %s", name, err, got)
	}
	if err := json.Unmarshal([]byte(want), &w); err != nil {
		t.Fatalf("%s: %v: %s", name, err, want)
	}
	if !reflect.DeepEqual(g, w) {
		t.Errorf("%s:\n got %s\nwant %s", name, got, want)
	}
}

// An incoming message has all documented fields, and identifies people by phone number if it is known.
func TestMessage(t *testing.T) {
	m := &waE2E.Message{ImageMessage: &waE2E.ImageMessage{
		Caption: proto.String("look"), Mimetype: proto.String("image/jpeg"), FileLength: proto.Uint64(7), FileSHA256: []byte{0xab},
		DirectPath: proto.String("/v/1"), URL: proto.String("https://elsewhere.invalid"),
		ContextInfo: &waE2E.ContextInfo{
			StanzaID: proto.String("OLD"), Participant: proto.String("510@lid"), QuotedMessage: &waE2E.Message{Conversation: proto.String("where?")},
			MentionedJID: []string{"510:3@lid", "990@lid"}, NonJIDMentions: proto.Uint32(1),
		},
	}}
	p := NewMessage(from("520:2@lid", "520@lid"), testPeople, true)
	if event := p.Describe(m, nil); event != account.EventMessage {
		t.Errorf("event = %q, want message", event)
	}
	checkJSON(t, "image", p.JSON(), `{"id":"ID1","chat":"52@s.whatsapp.net","from":"52@s.whatsapp.net","from_me":false,
		"account_phone":"51","phone":"52","lid":"520@lid","name":"Ana","is_group":false,"type":"image","text":null,"caption":"look",
		"reply_to":{"id":"OLD","sender":"51@s.whatsapp.net","text":"where?"},"mentions":["51@s.whatsapp.net","990@lid","all"],
		"media":{"mimetype":"image/jpeg","filename":null,"size":7,"sha256":"ab","url":"/messages/ID1/media?sender=52%40s.whatsapp.net"},
		"timestamp":"2026-01-02T12:00:00.000Z","offline":true}`)
}

// A chat is identified by the JID at which callers can message it, whatever other addresses WhatsApp sends.
func TestChat(t *testing.T) {
	for name, c := range map[string]struct {
		by, alt, chat string
		want, phone   string
	}{
		"a person":         {"990@lid", "99@s.whatsapp.net", "990@lid", "99@s.whatsapp.net", "99"},
		"a group":          {"990@lid", "99@s.whatsapp.net", "5@g.us", "5@g.us", "99"},
		"a broadcast list": {"990@lid", "99@s.whatsapp.net", "7@broadcast", "99@s.whatsapp.net", "99"},
		"a status":         {"990@lid", "99@s.whatsapp.net", "status@broadcast", "status@broadcast", "99"},
	} {
		info := from(c.by, c.chat)
		info.SenderAlt, _ = types.ParseJID(c.alt)
		if p := NewMessage(info, testPeople, false); p.Chat != c.want || p.Phone == nil || *p.Phone != c.phone {
			t.Errorf("%s: %s", name, p.JSON())
		}
	}
}

// Messages of API callers and of the account's phone are message.sent events with their recipient.
func TestSent(t *testing.T) {
	text := &waE2E.Message{Conversation: proto.String("hola")}
	const want = `{"id":"ID1","chat":"52@s.whatsapp.net","from":"51@s.whatsapp.net","from_me":true,"source":"api","origin":"api",
		"account_phone":"51","phone":"52","lid":"520@lid",
		"name":null,"is_group":false,"type":"text","text":"hola","caption":null,"reply_to":null,"mentions":[],"media":null,
		"timestamp":"2026-01-02T12:00:00.000Z","offline":false}`
	event, sent := Sent("ID1", types.NewJID("52", types.DefaultUserServer), text, noon, testPeople, account.Annotations{})
	if checkJSON(t, "by a caller", sent, want); event != account.EventSent {
		t.Errorf("by a caller: %s", event)
	}
	p := NewMessage(from("510@lid", "5@g.us"), testPeople, false)
	if event := p.Describe(text, nil); event != account.EventSent || p.Source != SourcePhone || p.Phone != nil || !p.Group {
		t.Errorf("by the phone, to a group: %s, %s", event, p.JSON())
	}
}

// Each kind of content has its type and its own fields.
func TestContent(t *testing.T) {
	contact := &waE2E.ContactMessage{DisplayName: proto.String("Eva"), Vcard: proto.String("TEL;waid=5491:+54 91")}
	poll := &waE2E.PollCreationMessage{Name: proto.String("?"), SelectableOptionsCount: proto.Uint32(1),
		Options: []*waE2E.PollCreationMessage_Option{{OptionName: proto.String("a")}, {OptionName: proto.String("b")}}}
	eva := `[{"name":"Eva","phone":"5491","vcard":"TEL;waid=5491:+54 91"}]`
	for name, c := range map[string]struct {
		message *waE2E.Message
		want    string // the fields that are not null or empty
	}{
		"text":    {&waE2E.Message{ExtendedTextMessage: &waE2E.ExtendedTextMessage{Text: proto.String("x")}}, `{"type":"text","text":"x"}`},
		"voice":   {&waE2E.Message{AudioMessage: &waE2E.AudioMessage{PTT: proto.Bool(true)}}, `{"type":"voice"}`},
		"audio":   {&waE2E.Message{AudioMessage: &waE2E.AudioMessage{}}, `{"type":"audio"}`},
		"round":   {&waE2E.Message{PtvMessage: &waE2E.VideoMessage{}}, `{"type":"video"}`},
		"sticker": {&waE2E.Message{StickerMessage: &waE2E.StickerMessage{}}, `{"type":"sticker"}`},
		"place": {&waE2E.Message{LocationMessage: &waE2E.LocationMessage{DegreesLatitude: proto.Float64(-34.6), Name: proto.String("BA")}},
			`{"type":"location","location":{"latitude":-34.6,"longitude":0,"name":"BA","address":null}}`},
		"no place": {&waE2E.Message{LocationMessage: &waE2E.LocationMessage{DegreesLatitude: proto.Float64(math.NaN())}}, `{"type":"location"}`},
		"contact":  {&waE2E.Message{ContactMessage: contact}, `{"type":"contact","contacts":` + eva + `}`},
		"contacts": {&waE2E.Message{ContactsArrayMessage: &waE2E.ContactsArrayMessage{Contacts: []*waE2E.ContactMessage{contact}}},
			`{"type":"contact","contacts":` + eva + `}`},
		"poll": {&waE2E.Message{PollCreationMessageV3: poll}, `{"type":"poll","poll":{"name":"?","options":["a","b"],"selectable":1}}`},
		"wrapped": {&waE2E.Message{GroupMentionedMessage: &waE2E.FutureProofMessage{Message: &waE2E.Message{PollCreationMessage: poll}}},
			`{"type":"poll","poll":{"name":"?","options":["a","b"],"selectable":1}}`},
		"keys": {&waE2E.Message{SenderKeyDistributionMessage: &waE2E.SenderKeyDistributionMessage{}}, `{}`},
	} {
		got := Content{}
		got.read(c.message, testPeople)
		got.Media = nil
		var fields map[string]any
		_ = json.Unmarshal(encode(got), &fields)
		for field, value := range fields {
			if value == nil {
				delete(fields, field)
			}
		}
		checkJSON(t, name, encode(fields), c.want)
	}
}

// An event about another message has that message's ID and author, regardless of who caused the event.
func TestReference(t *testing.T) {
	key := func(fromMe bool, participant string) *waCommon.MessageKey {
		k := &waCommon.MessageKey{ID: proto.String("OLD"), FromMe: proto.Bool(fromMe)}
		if participant != "" {
			k.Participant = proto.String(participant)
		}
		return k
	}
	for name, c := range map[string]struct {
		by, chat string
		key      *waCommon.MessageKey
		want     string
	}{
		"their own message":    {"520@lid", "520@lid", key(true, ""), "52@s.whatsapp.net"},
		"ours, by them":        {"520@lid", "520@lid", key(false, ""), "51@s.whatsapp.net"},
		"ours, by our phone":   {"510@lid", "520@lid", key(true, ""), "51@s.whatsapp.net"},
		"theirs, by our phone": {"510@lid", "52@s.whatsapp.net", key(false, ""), "52@s.whatsapp.net"},
		"in a group":           {"520@lid", "5@g.us", key(false, "510@lid"), "51@s.whatsapp.net"},
	} {
		p := NewMessage(from(c.by, c.chat), testPeople, false)
		event := p.Describe(&waE2E.Message{ReactionMessage: &waE2E.ReactionMessage{Key: c.key, Text: proto.String("👍")}}, nil)
		if event != account.EventReaction || p.RefersTo == nil || p.RefersTo.ID != "OLD" || *p.RefersTo.Sender != c.want || *p.Emoji != "👍" {
			t.Errorf("%s: %s %s", name, event, p.JSON())
		}
	}
}
