package session

import (
	"context"
	"errors"
	"io"
	"slices"
	"sync"
	"testing"

	"go.mau.fi/whatsmeow/types/events"
	"google.golang.org/protobuf/proto"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/node/account"
)

// receiveDocument makes the friend send a document to a chat, and returns the account's record of it.
func (fx *fixture) receiveDocument(acct *fakeAccount, to string, f phone.Attachment) account.FileRecord {
	fx.t.Helper()
	id, err := fx.emu.Write(friend, phone.SendRequest{To: to, Type: "document", File: &f})
	if err != nil {
		fx.t.Fatal(err)
	}
	var record account.FileRecord
	fx.eventually("the file's record", func() (ok bool) {
		record, ok, _ = acct.File(context.Background(), id)
		return ok
	})
	fx.eventually("the phone's copy", func() bool {
		return slices.ContainsFunc(fx.inbox(mine), func(m phone.Message) bool { return m.ID == id && m.File != nil })
	})
	return record
}

// fetchFile returns the content of a file.
func (fx *fixture) fetchFile(f account.FileRecord) (string, error) {
	fx.t.Helper()
	got, err := fx.engine.Fetch(fx.t.Context(), 51, account.Settings{}, f.Message)
	if err != nil {
		return "", err
	}
	defer got.Close()
	b, err := io.ReadAll(io.NewSectionReader(got, 0, got.Size))
	return string(b), err
}

// waitGone waits until fetching a deleted file fails, and returns the reupload command for it. Waiting is needed
// because a fetch may share the result of the one just before it.
func (fx *fixture) waitGone(f account.FileRecord) *account.Reupload {
	fx.t.Helper()
	var gone *account.GoneError
	fx.eventually("the file to be gone", func() bool {
		_, err := fx.fetchFile(f)
		return errors.As(err, &gone)
	})
	return &account.Reupload{MessageID: f.MessageID, Sender: f.Sender, Path: gone.Command.Path}
}

// reuploadRequests returns how often the phone was asked to upload a message's file again.
func (fx *fixture) reuploadRequests(id string) (n int) {
	for _, e := range fx.emu.Events(0) {
		if e.Kind == referee.KindReceipt && e.ID == id && e.Detail == "server-error" {
			n++
		}
	}
	return n
}

// Ten callers want a file that WhatsApp has deleted. The phone is asked once, even for a late caller, and all get the
// file. The same holds in groups, where the request must name the message's sender.
func TestReuploadIsRequestedOnce(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	group, err := fx.emu.AddGroup("friends", []string{friend, mine})
	if err != nil {
		t.Fatal(err)
	}
	for _, chat := range []string{mine, group} {
		f := fx.receiveDocument(acct, chat, phone.Attachment{Data: []byte("hola " + chat), Filename: "a"})
		if got, err := fx.fetchFile(f); got != "hola "+chat {
			t.Fatalf("%q, %v", got, err)
		}
		fx.emu.Media.Drop("")
		reupload := fx.waitGone(f)
		if err := fx.emu.SetReuploadPolicy(mine, phone.ReuploadPolicy{Available: proto.Bool(false)}); err != nil {
			t.Fatal(err)
		}
		var all sync.WaitGroup
		for range 10 {
			all.Go(func() {
				if err := s.Do(t.Context(), new(*reupload)); err != nil {
					t.Error(err)
				}
			})
		}
		fx.eventually("the reupload request", func() bool { return fx.reuploadRequests(f.MessageID) > 0 })
		if err := fx.emu.SetReuploadPolicy(mine, phone.ReuploadPolicy{ErrorWithPath: true}); err != nil {
			t.Fatal(err)
		}
		all.Wait()
		if err := s.Do(t.Context(), reupload); err != nil {
			t.Error(err)
		}
		if n := fx.reuploadRequests(f.MessageID); n != 1 {
			t.Errorf("got %d reupload requests, want 1", n)
		}
		f, _, _ = acct.File(t.Context(), f.MessageID)
		if got, err := fx.fetchFile(f); got != "hola "+chat {
			t.Errorf("%q, %v", got, err)
		}
	}
}

// The phone doesn't have the file, or doesn't respond.
func TestReuploadErrors(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	f := fx.receiveDocument(acct, mine, phone.Attachment{Data: []byte("hola"), Filename: "a"})
	fx.emu.Media.Drop("")
	reupload := fx.waitGone(f)
	if err := fx.emu.SetReuploadPolicy(mine, phone.ReuploadPolicy{Code: 2}); err != nil {
		t.Fatal(err)
	}
	if err := s.Do(t.Context(), reupload); !errors.Is(err, account.ErrFileGone) {
		t.Error(err)
	}
	if err := s.Do(t.Context(), &account.Reupload{MessageID: "NONE"}); !errors.Is(err, account.ErrNoFile) {
		t.Error(err)
	}
	if err := fx.emu.SetReuploadPolicy(mine, phone.ReuploadPolicy{Available: proto.Bool(false)}); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	var pending sync.WaitGroup
	pending.Go(func() {
		if err := s.Do(ctx, reupload); !errors.Is(err, account.ErrPhoneOffline) {
			t.Error(err)
		}
	})
	fx.eventually("the second reupload request", func() bool { return fx.reuploadRequests(f.MessageID) == 2 })
	cancel()
	pending.Wait()
}

// A malformed response from the phone must not affect the node's other accounts.
func TestMalformedReuploadResponseIsContained(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	f := fx.receiveDocument(acct, mine, phone.Attachment{Data: []byte("hola"), Filename: "a"})
	fx.emu.Media.Drop("")
	reupload := fx.waitGone(f)
	if err := fx.emu.SetReuploadPolicy(mine, phone.ReuploadPolicy{Available: proto.Bool(false)}); err != nil {
		t.Fatal(err)
	}
	var pending sync.WaitGroup
	pending.Go(func() {
		if err := s.Do(t.Context(), reupload); !errors.Is(err, account.ErrFileGone) {
			t.Error(err)
		}
	})
	fx.eventually("the reupload request", func() bool { return fx.reuploadRequests(f.MessageID) > 0 })
	s.media.HandleReupload(&events.MediaRetry{MessageID: f.MessageID, Ciphertext: []byte("hola"), IV: []byte("short")})
	pending.Wait()
}
