package app

import (
	"fmt"
	"strings"
	"testing"

	"session-manager/bench/emulator"
	"session-manager/bench/emulator/fault"
	"session-manager/node/lib/testwait"
)

// A restricted account can write to its phone's existing chats, both right after pairing and under its next owner. It
// can't start new chats.
func TestRestrictedAccountCanWriteToExistingChats(t *testing.T) {
	withFixture(t, emulator.Options{}, func(t *testing.T, f *fixture) {
		if _, err := f.emu.SendMessage(friendPhone, ownPhone, "long ago"); err != nil {
			t.Fatal(err)
		}
		if _, err := f.emu.Inbox(ownPhone); err != nil { // delivers the message to the phone
			t.Fatal(err)
		}
		if err := f.emu.SetFault(fault.Fault{Kind: fault.Reachout, Number: ownPhone}); err != nil {
			t.Fatal(err)
		}
		s, stop := f.pair()
		attempt := 0
		testwait.Eventually(t, "the history sync to allow a send", func() bool {
			attempt++
			err := f.send(s, friendPhone, fmt.Sprint("hello ", attempt))
			if err != nil && !strings.Contains(err.Error(), "463") {
				t.Fatal(attempt, err)
			}
			return err == nil
		})
		if err := f.send(s, strangerPhone, "hello"); err == nil || !strings.Contains(err.Error(), "463") {
			t.Errorf("sending to an unknown contact: got %v, want error 463", err)
		}
		stop()
		s, stop = f.start()
		defer stop()
		f.waitForState(s, "READY")
		if err := f.send(s, friendPhone, "again"); err != nil {
			t.Error(err)
		}
	})
}
