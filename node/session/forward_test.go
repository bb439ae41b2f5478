package session

import (
	"bytes"
	"errors"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/samples"
	"session-manager/node/account"
	"session-manager/node/session/internal/media"
)

// A forwarded file keeps its upload until WhatsApp may delete it soon. It is then uploaded again, as long as anyone has it.
func TestForwardUploadsOnlyAnOldFile(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	receiveNote := func(ms uint32) string {
		return fx.receiveMessage(acct, friend, phone.SendRequest{
			To: mine, Type: "video_note", File: &phone.Attachment{Data: samples.MP4(240, 240, ms)},
		})
	}
	forward := func(id string) account.Message {
		return account.Message{To: friend, Forward: &account.Forward{Of: account.Reference{ID: id}, Chat: friend}}
	}
	pathOf := func(id string) string {
		record, _, err := acct.File(t.Context(), id)
		var m waE2E.Message
		fx.must(errors.Join(err, proto.Unmarshal(record.Message, &m)))
		return m.GetPtvMessage().GetDirectPath()
	}
	note, lost := receiveNote(1000), receiveNote(2000)
	recent := fx.mustSend(s, "recent", forward(note))
	if pathOf(recent) != pathOf(note) {
		t.Errorf("a recent file was uploaded again, to %q", pathOf(recent))
	}

	acct.mu.Lock()
	for i := range acct.files {
		acct.files[i].At = time.Now().Add(-media.MaxReuseAge - time.Minute)
	}
	acct.mu.Unlock()
	old := fx.mustSend(s, "old", forward(note))
	if path := pathOf(old); path == "" || path == pathOf(note) {
		t.Errorf("an old file was not uploaded again: its path is %q", path)
	}
	got, want := fx.waitShown(friend, old), fx.waitShown(friend, recent)
	if got.Type != "video_note" || !got.Forwarded || *got.File != *want.File || !bytes.Equal(got.Thumbnail, want.Thumbnail) {
		t.Errorf("got %+v with %+v, want %+v with %+v", got, got.File, want, want.File)
	}

	fx.emu.Media.Drop(pathOf(lost))
	fx.must(fx.emu.SetReuploadPolicy(mine, phone.ReuploadPolicy{Code: 2}))
	if _, err := fx.trySend(s, "lost", forward(lost)); !errors.Is(err, account.ErrFileGone) {
		t.Errorf("a file that nobody has: got %v, want ErrFileGone", err)
	}
}
