package session

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/media"
)

// A file that is sent many times is uploaded once, even if the sends are concurrent.
func TestOneUploadForManyPeople(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	var sends sync.WaitGroup
	for i := range 5 {
		sends.Go(func() {
			m := account.Message{To: friend, Key: fmt.Sprint(i), File: fileOf("document", []byte("%PDF-1.4 hola"))}
			if _, err := s.Send(context.Background(), m); err != nil {
				t.Error(err)
			}
		})
	}
	sends.Wait()
	uploads := 0
	for _, e := range fx.emu.Events(0) {
		if e.Kind == referee.KindMedia && strings.HasPrefix(e.Detail, "POST") {
			uploads++
		}
	}
	if uploads != 1 {
		t.Errorf("%d uploads, want 1", uploads)
	}
	for _, m := range fx.inbox(friend) {
		if m.File == nil || m.File.Problem != "" {
			t.Errorf("%+v", m)
		}
	}
}

// An upload is canceled when its session stops, so that the handover doesn't wait and the next owner can retry
// immediately.
func TestUploadEndsWithItsSession(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	// The first upload starts with a query, which must not be canceled; see awaitFetches.
	if _, err := s.Send(t.Context(), account.Message{To: friend, Key: "first", File: fileOf("document", []byte("%PDF-1.4"))}); err != nil {
		t.Fatal(err)
	}
	awaitFetches(t, s)
	if err := fx.emu.SetFault(fault.Fault{Kind: fault.Media, Method: "POST", Effect: fault.Stall}); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error)
	go func() {
		_, err := s.Send(context.Background(), account.Message{To: friend, Key: "a", File: fileOf("document", []byte("%PDF-1.4 hola"))})
		ended <- err
	}()
	fx.eventually("an upload", func() bool { return s.engine.media.Uploading() == 1 })
	s.Stop(ownership.ErrReleased)
	if err := <-ended; !errors.Is(err, ownership.ErrReleased) {
		t.Errorf("got %v, want ErrReleased", err)
	}
	if s.engine.media.Uploading() > 0 || s.engine.media.Config.Spool.Reserved() > 0 {
		t.Error("the upload still holds its slot or its spool space")
	}
}

// Texts are sent while all of the account's upload slots are stalled.
func TestStalledUploadsDoNotBlockTexts(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	s := fx.pair(newFakeAccount(t))
	if err := fx.emu.SetFault(fault.Fault{Kind: fault.Media, Method: "POST", Effect: fault.Stall}); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	var files sync.WaitGroup
	for i := range media.MaxUploadsPerAccount + 1 {
		files.Go(func() {
			key := fmt.Sprint(i)
			if _, err := s.Send(ctx, account.Message{To: friend, Key: key, File: fileOf("document", []byte("%PDF-1.4 "+key))}); err == nil {
				t.Error("Send succeeded, want an error")
			}
		})
	}
	fx.eventually("uploads", func() bool { return s.engine.media.Uploading() == media.MaxUploadsPerAccount })
	if _, err := s.Send(context.Background(), keyedText("text", "hola")); err != nil {
		t.Error(err)
	}
	cancel()
	files.Wait()
}
