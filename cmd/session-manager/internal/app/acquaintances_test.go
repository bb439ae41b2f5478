package app

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"session-manager/bench/emulator"
	"session-manager/bench/emulator/fault"
)

// A restricted account can write to the old chats of its phone as soon as it is paired, and at its next owner. It can't begin new ones.
func TestARestrictedAccountReachesOldAcquaintances(t *testing.T) {
	withPhones(t, emulator.Options{}, func(t *testing.T, w *phones) {
		if _, err := w.emu.SendMessage(friend, mine, "long ago"); err != nil {
			t.Fatal(err)
		}
		if _, err := w.emu.Inbox(mine); err != nil { // its phone has it now
			t.Fatal(err)
		}
		if err := w.emu.SetFault(fault.Fault{Kind: fault.Reachout, Number: mine}); err != nil {
			t.Fatal(err)
		}
		s, stop := w.pair()
		for n := 1; ; n++ { // until the history was taken
			err := w.send(s, friend, fmt.Sprint("hello ", n))
			if err == nil {
				break
			}
			if !strings.Contains(err.Error(), "463") || w.ctx.Err() != nil {
				t.Fatal(n, err)
			}
			time.Sleep(50 * time.Millisecond)
		}
		if err := w.send(s, third, "hello"); err == nil || !strings.Contains(err.Error(), "463") {
			t.Errorf("to a stranger: %v", err)
		}
		stop()
		s, stop = w.start()
		defer stop()
		w.await(s, "READY")
		if err := w.send(s, friend, "again"); err != nil {
			t.Error(err)
		}
	})
}
