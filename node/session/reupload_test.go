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

// brought has a friend send a file to a chat, and returns where the account has recorded it.
func (w *world) brought(m *memory, to string, f phone.Attachment) account.FileRecord {
	w.t.Helper()
	id, err := w.emu.Write(friend, phone.Writing{To: to, Type: "document", File: &f})
	if err != nil {
		w.t.Fatal(err)
	}
	var of account.FileRecord
	w.eventually("the file's record", func() (ok bool) {
		of, ok, _ = m.File(context.Background(), id)
		return ok
	})
	w.eventually("the phone's copy", func() bool {
		return slices.ContainsFunc(w.inbox(mine), func(m phone.Message) bool { return m.ID == id && m.File != nil })
	})
	return of
}

// fetched returns the content of a file.
func (w *world) fetched(f account.FileRecord) (string, error) {
	w.t.Helper()
	got, err := w.engine.Fetch(w.t.Context(), 51, account.Settings{}, f.Message)
	if err != nil {
		return "", err
	}
	defer got.Close()
	b, err := io.ReadAll(io.NewSectionReader(got, 0, got.Size))
	return string(b), err
}

// gone waits until the deleted file can't be fetched any more, and returns the request for a new upload. A fetch that follows another at
// once may still share its result.
func (w *world) gone(f account.FileRecord) *account.Reupload {
	w.t.Helper()
	var gone *account.GoneError
	w.eventually("the file to be gone", func() bool {
		_, err := w.fetched(f)
		return errors.As(err, &gone)
	})
	return &account.Reupload{MessageID: f.MessageID, Sender: f.Sender, Path: gone.Ask.Path}
}

// asks counts how often the phone was asked for the file of a message.
func (w *world) asks(id string) (n int) {
	for _, e := range w.emu.Events(0) {
		if e.Kind == referee.KindReceipt && e.ID == id && e.Detail == "server-error" {
			n++
		}
	}
	return n
}

// Ten want a file that WhatsApp has deleted: the phone is asked once, also for those who come late, and all get it. So it is in groups,
// where the phone has to be told who has written the message.
func TestPhoneIsAskedOnce(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	group, err := w.emu.AddGroup("friends", []string{friend, mine})
	if err != nil {
		t.Fatal(err)
	}
	for _, chat := range []string{mine, group} {
		f := w.brought(m, chat, phone.Attachment{Data: []byte("hola " + chat), Filename: "a"})
		if got, err := w.fetched(f); got != "hola "+chat {
			t.Fatalf("%q, %v", got, err)
		}
		w.emu.Media.Drop("")
		ask := w.gone(f)
		if err := w.emu.SetReuploads(mine, phone.Reuploads{Available: proto.Bool(false)}); err != nil {
			t.Fatal(err)
		}
		var all sync.WaitGroup
		for range 10 {
			all.Go(func() {
				if err := s.Do(t.Context(), new(*ask)); err != nil {
					t.Error(err)
				}
			})
		}
		w.eventually("the phone is asked", func() bool { return w.asks(f.MessageID) > 0 })
		if err := w.emu.SetReuploads(mine, phone.Reuploads{ErrorWithPath: true}); err != nil {
			t.Fatal(err)
		}
		all.Wait()
		if err := s.Do(t.Context(), ask); err != nil {
			t.Error(err)
		}
		if n := w.asks(f.MessageID); n != 1 {
			t.Errorf("the phone was asked %d times", n)
		}
		f, _, _ = m.File(t.Context(), f.MessageID)
		if got, err := w.fetched(f); got != "hola "+chat {
			t.Errorf("%q, %v", got, err)
		}
	}
}

// The phone doesn't have the file, or doesn't answer.
func TestPhoneHasNoFile(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	f := w.brought(m, mine, phone.Attachment{Data: []byte("hola"), Filename: "a"})
	w.emu.Media.Drop("")
	ask := w.gone(f)
	if err := w.emu.SetReuploads(mine, phone.Reuploads{Code: 2}); err != nil {
		t.Fatal(err)
	}
	if err := s.Do(t.Context(), ask); !errors.Is(err, account.ErrFileGone) {
		t.Error(err)
	}
	if err := s.Do(t.Context(), &account.Reupload{MessageID: "NONE"}); !errors.Is(err, account.ErrNoFile) {
		t.Error(err)
	}
	if err := w.emu.SetReuploads(mine, phone.Reuploads{Available: proto.Bool(false)}); err != nil {
		t.Fatal(err)
	}
	ctx, leave := context.WithCancel(t.Context())
	var asked sync.WaitGroup
	asked.Go(func() {
		if err := s.Do(ctx, ask); !errors.Is(err, account.ErrPhoneAway) {
			t.Error(err)
		}
	})
	w.eventually("the phone is asked again", func() bool { return w.asks(f.MessageID) == 2 })
	leave()
	asked.Wait()
}

// An answer of the phone that can't be one harms no other account of the node.
func TestPhoneAnswersNonsense(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	m := newMemory(t)
	s := w.pair(m)
	f := w.brought(m, mine, phone.Attachment{Data: []byte("hola"), Filename: "a"})
	w.emu.Media.Drop("")
	ask := w.gone(f)
	if err := w.emu.SetReuploads(mine, phone.Reuploads{Available: proto.Bool(false)}); err != nil {
		t.Fatal(err)
	}
	var asked sync.WaitGroup
	asked.Go(func() {
		if err := s.Do(t.Context(), ask); !errors.Is(err, account.ErrFileGone) {
			t.Error(err)
		}
	})
	w.eventually("the phone is asked", func() bool { return w.asks(f.MessageID) > 0 })
	s.media.HandleReupload(&events.MediaRetry{MessageID: f.MessageID, Ciphertext: []byte("hola"), IV: []byte("short")})
	asked.Wait()
}
