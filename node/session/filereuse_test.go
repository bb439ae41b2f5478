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

// The file of a sent or received message can be sent again without another upload, and its caption can be edited.
func TestResendFileOfEarlierMessage(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	own := fx.mustSend(s, "own", account.Message{To: friend, Text: "first", File: fileOf("document", []byte("%PDF-1.4 hola"))})
	before := fx.waitShown(friend, own)

	again := fx.mustSend(s, "again", account.Message{To: friend, Text: "again",
		File: &account.File{Type: "document", Of: &account.Reference{ID: own}}})
	got := fx.waitShown(friend, again)
	if got.Caption != "again" || got.File == nil || got.File.Problem != "" || got.File.SHA256 != before.File.SHA256 {
		t.Errorf("%+v, %+v", got, got.File)
	}

	fx.mustSend(s, "caption", account.Message{To: friend, Text: "second", Change: &account.Change{
		Kind: account.EditCaption, Of: account.Reference{ID: own},
	}})
	fx.eventually("the new caption", func() bool { m := fx.waitShown(friend, own); return m.Edited && m.Caption == "second" && m.File != nil })

	theirs, err := fx.emu.Write(friend, phone.SendRequest{To: mine, Type: "image", File: &phone.Attachment{Data: grayPNG(t)}})
	if err != nil {
		t.Fatal(err)
	}
	fx.eventually("their picture", func() bool { _, ok, _ := acct.File(context.Background(), theirs); return ok })
	forward := fx.waitShown(friend, fx.mustSend(s, "theirs", account.Message{To: friend,
		File: &account.File{Type: "image", Of: &account.Reference{ID: theirs}, OfChat: friend}}))
	if forward.Type != "image" || forward.File == nil || forward.File.Problem != "" {
		t.Errorf("%+v, %+v", forward, forward.File)
	}

	note, err := fx.emu.Write(friend, phone.SendRequest{To: mine, Type: "video_note", File: &phone.Attachment{Data: []byte("a video note")}})
	if err != nil {
		t.Fatal(err)
	}
	fx.eventually("their video note", func() bool { _, ok, _ := acct.File(context.Background(), note); return ok })
	again = fx.mustSend(s, "note", account.Message{To: friend, File: &account.File{Type: "video", Of: &account.Reference{ID: note}}})
	if got := fx.waitShown(friend, again); got.Type != "video" || got.File == nil {
		t.Errorf("%+v, %+v", got, got.File)
	}

	wantError := func(key string, f account.File, want error) {
		t.Helper()
		if _, err := s.Send(context.Background(), account.Message{To: friend, Key: key, File: &f}); !errors.Is(err, want) {
			t.Errorf("%s: %v, want %v", key, err, want)
		}
	}
	wantError("unknown", account.File{Type: "image", Of: &account.Reference{ID: "3EB0"}}, account.ErrNoFile)
	wantError("another chat", account.File{Type: "image", Of: &account.Reference{ID: theirs}, OfChat: "5491199999999"}, account.ErrNoFile)
	wantError("another type", account.File{Type: "video", Of: &account.Reference{ID: theirs}}, account.ErrFileUnsupported)
	acct.mu.Lock()
	for i := range acct.files { // as if the files had been forwarded long after their upload
		var decoded waE2E.Message
		if err := proto.Unmarshal(acct.files[i].Message, &decoded); err != nil {
			t.Fatal(err)
		}
		if decoded.ImageMessage != nil {
			decoded.ImageMessage.MediaKeyTimestamp = proto.Int64(time.Now().Add(-media.MaxReuseAge - time.Minute).Unix())
		}
		acct.files[i].Message, _ = proto.Marshal(&decoded)
	}
	acct.mu.Unlock()
	wantError("forwarded late", account.File{Type: "image", Of: &account.Reference{ID: theirs}}, account.ErrFileGone)
	acct.mu.Lock()
	for i := range acct.files {
		acct.files[i].At = time.Now().Add(-media.MaxReuseAge - time.Minute)
	}
	acct.mu.Unlock()
	wantError("old", account.File{Type: "image", Of: &account.Reference{ID: theirs}}, account.ErrFileGone)
}
