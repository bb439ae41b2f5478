package media

import (
	"bytes"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"
)

func TestRecordKeepsFileWithoutWrappersOrLargeFields(t *testing.T) {
	ana := types.NewJID("900000000002", types.HiddenUserServer)
	info := &types.MessageInfo{ID: "3EB0", Timestamp: time.Unix(1, 0),
		MessageSource: types.MessageSource{Chat: ana, Sender: ana, IsFromMe: true}}
	video := &waE2E.VideoMessage{
		DirectPath: proto.String("/v/1?oe=2"), MediaKey: []byte("key"), Caption: proto.String("look"), GifPlayback: proto.Bool(true),
		JPEGThumbnail: bytes.Repeat([]byte("t"), maxFieldSize+1), StreamingSidecar: bytes.Repeat([]byte("s"), maxFieldSize),
		ContextInfo: &waE2E.ContextInfo{QuotedMessage: &waE2E.Message{Conversation: proto.String("quoted")}},
	}
	m := &waE2E.Message{EphemeralMessage: &waE2E.FutureProofMessage{Message: &waE2E.Message{
		PtvMessage: video, MessageContextInfo: &waE2E.MessageContextInfo{MessageSecret: []byte("secret")},
	}}}
	f, ok := newRecord(info, m)
	var kept waE2E.Message
	if err := proto.Unmarshal(f.Message, &kept); err != nil || !ok {
		t.Fatal(ok, err)
	}
	if f.MessageID != "3EB0" || f.Chat != ana.String() || f.Sender != ana.String() || !f.Mine || !f.At.Equal(info.Timestamp) {
		t.Errorf("%+v", f)
	}
	want := &waE2E.Message{PtvMessage: &waE2E.VideoMessage{
		DirectPath: video.DirectPath, MediaKey: video.MediaKey, GifPlayback: video.GifPlayback,
		StreamingSidecar: video.StreamingSidecar,
	}}
	if !proto.Equal(&kept, want) {
		t.Errorf("got %v, want %v", &kept, want)
	}
	for name, m := range map[string]*waE2E.Message{
		"a text":         {Conversation: proto.String("hi")},
		"without a path": {ImageMessage: &waE2E.ImageMessage{URL: proto.String("https://example.com")}},
	} {
		if f, ok := newRecord(info, m); ok {
			t.Errorf("%s: %+v", name, f)
		}
	}
}
