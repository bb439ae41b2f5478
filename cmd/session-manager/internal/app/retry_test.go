package app

import (
	"testing"
	"time"

	"session-manager/bench/emulator"
	"session-manager/bench/emulator/fault"
	"session-manager/node/cluster/reconcile"
)

// A phone that was off over a long weekend, and cannot decrypt what waited for it, is sent that again, though the store was
// cleaned meanwhile and the account has another owner.
func TestARetryAfterDaysIsAnswered(t *testing.T) {
	withPhones(t, emulator.Options{FewPrekeys: true}, func(t *testing.T, w *phones) {
		s, stop := w.pair()
		if err := w.send(s, friend, "hello"); err != nil {
			t.Fatal(err)
		}
		w.shown("hello")
		if err := w.emu.SetFault(fault.Fault{Kind: fault.Away, Number: friend}); err != nil {
			t.Fatal(err)
		}
		if err := w.send(s, friend, "on Friday"); err != nil {
			t.Fatal(err)
		}
		stop()
		const away = 3 * 24 * time.Hour
		if _, err := w.store.Pruner.ForgetTexts(w.ctx, reconcile.KeepTexts-away, 500); err != nil { // as the store is cleaned then
			t.Fatal(err)
		}
		if err := w.emu.ForgetSessions(friend); err != nil {
			t.Fatal(err)
		}
		_, stop = w.start()
		defer stop()
		w.emu.ClearFaults()
		w.shown("on Friday")
	})
}
