package app

import (
	"testing"
	"time"

	"session-manager/bench/emulator"
	"session-manager/bench/emulator/fault"
	"session-manager/node/cluster/reconcile"
)

// A phone that was off for three days can't decrypt a queued message and asks for it again. It gets the message
// although the store was pruned in the meantime and the account has a new owner.
func TestRetryReceiptIsServedAfterDays(t *testing.T) {
	withFixture(t, emulator.Options{FewPrekeys: true}, func(t *testing.T, f *fixture) {
		s, stop := f.pair()
		if err := f.send(s, friendPhone, "hello"); err != nil {
			t.Fatal(err)
		}
		f.waitForMessage("hello")
		if err := f.emu.SetFault(fault.Fault{Kind: fault.Away, Number: friendPhone}); err != nil {
			t.Fatal(err)
		}
		if err := f.send(s, friendPhone, "on Friday"); err != nil {
			t.Fatal(err)
		}
		stop()
		const away = 3 * 24 * time.Hour
		// prune as retention would three days later
		if _, _, err := f.store.Pruner.PruneTexts(f.ctx, new(""), reconcile.TextRetention-away, 500); err != nil {
			t.Fatal(err)
		}
		if err := f.emu.ForgetSessions(friendPhone); err != nil {
			t.Fatal(err)
		}
		_, stop = f.start()
		defer stop()
		f.emu.ClearFaults()
		f.waitForMessage("on Friday")
	})
}
