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

// A file that goes to many people is uploaded once, also if they are written to at the same time.
func TestOneUploadForManyPeople(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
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
	for _, e := range w.emu.Events(0) {
		if e.Kind == referee.KindMedia && strings.HasPrefix(e.Detail, "POST") {
			uploads++
		}
	}
	if uploads != 1 {
		t.Errorf("%d uploads, want 1", uploads)
	}
	for _, m := range w.inbox(friend) {
		if m.File == nil || m.File.Problem != "" {
			t.Errorf("%+v", m)
		}
	}
}

// An upload ends when its session stops, so that the next owner begins with it at once, and no hand-over waits.
func TestUploadEndsWithItsSession(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	// The first upload begins with a query, which is not to be cancelled: see awaitFetches.
	if _, err := s.Send(t.Context(), account.Message{To: friend, Key: "first", File: fileOf("document", []byte("%PDF-1.4"))}); err != nil {
		t.Fatal(err)
	}
	awaitFetches(t, s)
	if err := w.emu.SetFault(fault.Fault{Kind: fault.Media, Method: "POST", Effect: fault.Stall}); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error)
	go func() {
		_, err := s.Send(context.Background(), account.Message{To: friend, Key: "a", File: fileOf("document", []byte("%PDF-1.4 hola"))})
		ended <- err
	}()
	w.eventually("an upload", func() bool { return s.engine.media.Uploading() == 1 })
	s.Stop(ownership.ErrReleased)
	if err := <-ended; !errors.Is(err, ownership.ErrReleased) {
		t.Errorf("%v, want that the next owner is asked", err)
	}
	if s.engine.media.Uploading() > 0 || s.engine.media.Config.Spool.Taken() > 0 {
		t.Error("its place, or its space, is still taken")
	}
}

// Texts go on while as many files of the account as may be on their way don't move.
func TestTextsPassUploads(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	s := w.pair(newMemory(t))
	if err := w.emu.SetFault(fault.Fault{Kind: fault.Media, Method: "POST", Effect: fault.Stall}); err != nil {
		t.Fatal(err)
	}
	ctx, leave := context.WithCancel(t.Context())
	var files sync.WaitGroup
	for i := range media.MaxUploadsPerAccount + 1 {
		files.Go(func() {
			key := fmt.Sprint(i)
			if _, err := s.Send(ctx, account.Message{To: friend, Key: key, File: fileOf("document", []byte("%PDF-1.4 "+key))}); err == nil {
				t.Error("it was sent")
			}
		})
	}
	w.eventually("uploads", func() bool { return s.engine.media.Uploading() == media.MaxUploadsPerAccount })
	if _, err := s.Send(context.Background(), message("text", "hola")); err != nil {
		t.Error(err)
	}
	leave()
	files.Wait()
}
