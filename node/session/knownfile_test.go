package session

import (
	"context"
	"errors"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/phone"
	"session-manager/node/account"
	"session-manager/node/session/internal/media"
)

// The file of an earlier message is sent again without another upload, also one that the account received. Its caption can be changed.
func TestFilesOfEarlierMessages(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	own := w.kind(s, "own", account.Message{To: friend, Text: "first", File: fileOf("document", []byte("%PDF-1.4 hola"))})
	before := w.shown(friend, own)

	again := w.kind(s, "again", account.Message{To: friend, Text: "again",
		File: &account.File{Type: "document", Of: &account.Reference{ID: own}}})
	got := w.shown(friend, again)
	if got.Caption != "again" || got.File == nil || got.File.Problem != "" || got.File.SHA256 != before.File.SHA256 {
		t.Errorf("%+v, %+v", got, got.File)
	}

	w.kind(s, "caption", account.Message{To: friend, Text: "second", Change: &account.Change{
		Kind: account.EditCaption, Of: account.Reference{ID: own},
	}})
	w.eventually("the new caption", func() bool { m := w.shown(friend, own); return m.Edited && m.Caption == "second" && m.File != nil })

	theirs, err := w.emu.Write(friend, phone.Writing{To: mine, Type: "image", File: &phone.Attachment{Data: picture(t)}})
	if err != nil {
		t.Fatal(err)
	}
	w.eventually("their picture", func() bool { _, ok, _ := m.File(context.Background(), theirs); return ok })
	forward := w.shown(friend, w.kind(s, "theirs", account.Message{To: friend,
		File: &account.File{Type: "image", Of: &account.Reference{ID: theirs}, OfChat: friend}}))
	if forward.Type != "image" || forward.File == nil || forward.File.Problem != "" {
		t.Errorf("%+v, %+v", forward, forward.File)
	}

	note, err := w.emu.Write(friend, phone.Writing{To: mine, Type: "video_note", File: &phone.Attachment{Data: []byte("a video note")}})
	if err != nil {
		t.Fatal(err)
	}
	w.eventually("their video note", func() bool { _, ok, _ := m.File(context.Background(), note); return ok })
	again = w.kind(s, "note", account.Message{To: friend, File: &account.File{Type: "video", Of: &account.Reference{ID: note}}})
	if got := w.shown(friend, again); got.Type != "video" || got.File == nil {
		t.Errorf("%+v, %+v", got, got.File)
	}

	refused := func(key string, f account.File, want error) {
		t.Helper()
		if _, err := s.Send(context.Background(), account.Message{To: friend, Key: key, File: &f}); !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", key, err, want)
		}
	}
	refused("unknown", account.File{Type: "image", Of: &account.Reference{ID: "3EB0"}}, account.ErrNoFile)
	refused("another chat", account.File{Type: "image", Of: &account.Reference{ID: theirs}, OfChat: "5491199999999"}, account.ErrNoFile)
	refused("another type", account.File{Type: "video", Of: &account.Reference{ID: theirs}}, account.ErrFileUnsupported)
	m.mu.Lock()
	for i := range m.files { // as if they had been forwarded, and not uploaded
		var with waE2E.Message
		if err := proto.Unmarshal(m.files[i].Message, &with); err != nil {
			t.Fatal(err)
		}
		if with.ImageMessage != nil {
			with.ImageMessage.MediaKeyTimestamp = proto.Int64(time.Now().Add(-media.MaxReuseAge - time.Minute).Unix())
		}
		m.files[i].Message, _ = proto.Marshal(&with)
	}
	m.mu.Unlock()
	refused("forwarded late", account.File{Type: "image", Of: &account.Reference{ID: theirs}}, account.ErrFileGone)
	m.mu.Lock()
	for i := range m.files {
		m.files[i].At = time.Now().Add(-media.MaxReuseAge - time.Minute)
	}
	m.mu.Unlock()
	refused("old", account.File{Type: "image", Of: &account.Reference{ID: theirs}}, account.ErrFileGone)
}
