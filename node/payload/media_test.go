package payload

import (
	"testing"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
)

// Media has exactly the attributes that the sender provided.
func TestMedia(t *testing.T) {
	small, large := make([]byte, MaxThumbnail), make([]byte, MaxThumbnail+1)
	for name, c := range map[string]struct {
		message *waE2E.Message
		want    string // in addition to the common fields
	}{
		"image": {&waE2E.Message{ImageMessage: &waE2E.ImageMessage{Width: proto.Uint32(3), Height: proto.Uint32(2), JPEGThumbnail: small,
			ViewOnce: proto.Bool(true)}}, `"width":3,"height":2,"view_once":true,"thumbnail":true`},
		"gif": {&waE2E.Message{VideoMessage: &waE2E.VideoMessage{Seconds: proto.Uint32(9), GifPlayback: proto.Bool(true), JPEGThumbnail: large}},
			`"seconds":9,"animated":true`},
		"sticker": {&waE2E.Message{StickerMessage: &waE2E.StickerMessage{IsAnimated: proto.Bool(true)}}, `"animated":true`},
		"voice": {&waE2E.Message{AudioMessage: &waE2E.AudioMessage{PTT: proto.Bool(true), Seconds: proto.Uint32(4)}},
			`"seconds":4,"voice":true`},
		"document": {&waE2E.Message{DocumentMessage: &waE2E.DocumentMessage{JPEGThumbnail: small}}, `"thumbnail":true`},
	} {
		p := NewMessage(from("52@s.whatsapp.net", "52@s.whatsapp.net"), testPeople, false)
		p.Describe(c.message, nil)
		checkJSON(t, name, encode(p.Media), `{"mimetype":"","filename":null,"size":0,"sha256":"","url":null,`+c.want+`}`)
	}
}

// A media URL points to this product's API at its public address. Without a file there is no URL.
func TestMediaURL(t *testing.T) {
	at := testPeople
	at.BaseURL = "https://whatsapp.example/api"
	for name, c := range map[string]struct {
		id, path string
		isEdit   bool
		want     string
	}{
		"a file":           {"3EB0", "/v/1", false, "https://whatsapp.example/api/messages/3EB0/media?sender=52%40s.whatsapp.net"},
		"nothing to fetch": {"3EB0", "", false, ""},
		"a new caption":    {"3EB0", "/v/1", true, ""},
		"invalid ID":       {"../x", "/v/1", false, ""},
	} {
		info := from("52@s.whatsapp.net", "52@s.whatsapp.net")
		info.ID = c.id
		p := NewMessage(info, at, false)
		if event := p.Describe(&waE2E.Message{ImageMessage: &waE2E.ImageMessage{DirectPath: &c.path}}, nil); event != account.EventMessage {
			t.Fatal(event)
		}
		if c.isEdit {
			p.MarkAsEditOf("OLD")
		}
		if got := p.Media.URL; (got == nil) != (c.want == "") || got != nil && *got != c.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
