package outbox

import (
	"fmt"
	"runtime"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

func TestItemIsSentAtItsTimeByTheDatabasesClock(t *testing.T) {
	for _, skew := range []time.Duration{0, time.Minute, -time.Minute} {
		withAccount(t, func(t *testing.T, a *fakeAccount) {
			a.queue.with(func() { a.queue.skew = skew })
			const delay = 5*time.Minute + 123*time.Millisecond
			start, id := time.Now(), a.add("a1", delay)
			time.Sleep(2 * delay)
			a.wantDelivered("a1")
			if d := a.deliveries()[0]; d.at.Sub(start) != delay || d.OutboxID != id || d.Key != "outbox "+id {
				t.Errorf("skew %v: sent after %v as %q with the key %q", skew, d.at.Sub(start), d.OutboxID, d.Key)
			}
			if state, turns := a.item(id).State, a.turns(); state != account.OutboxSent || turns != 1 {
				t.Errorf("skew %v: the item is %s after %d turns, want sent after 1", skew, state, turns)
			}
		})
	}
}

func TestItemsLeaveInTheOrderOfSendAtAndThenOfAcceptance(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		a.add("a4", time.Minute)
		a.add("a2", 0)
		a.add("a3", 0)
		a.add("a1", -time.Minute)
		time.Sleep(2 * pollInterval)
		a.wantDelivered("a1 a2 a3")
		time.Sleep(time.Minute)
		a.wantDelivered("a1 a2 a3 a4")
	})
}

func TestBacklogDrainsWithoutWaitingForPolls(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		for n := range 10 * batchSize {
			a.add(fmt.Sprint("a", n), time.Second)
		}
		time.Sleep(time.Second + time.Millisecond)
		if n := len(a.deliveries()); n != 10*batchSize {
			t.Errorf("%d items were sent, want all", n)
		}
	})
}

func TestDefaultPaceHasJitterAndSurvivesAFailover(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		a.set(func() { a.settings.Rules.OutboxPaceMillis = nil })
		for n := range 50 {
			a.add(fmt.Sprint("a", n), 0)
		}
		for range 250 {
			time.Sleep(time.Second + time.Microsecond)
			a.own()
		}
		sent, gaps := a.deliveries(), make(map[time.Duration]bool)
		for n := 1; n < len(sent); n++ {
			gap := sent[n].at.Sub(sent[n-1].at)
			if gaps[gap] = true; gap < 3*time.Second || gap > 4500*time.Millisecond+pollInterval {
				t.Errorf("item %d followed after %v", n, gap)
			}
		}
		if len(sent) != 50 || len(gaps) < 10 {
			t.Errorf("%d items were sent with %d different gaps", len(sent), len(gaps))
		}
	})
}

func TestSendPaceDelaysTheOutboxWithoutCountingAsAFailure(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		slot := time.Now().Add(10 * time.Second)
		a.set(func() {
			a.before = func(*account.Message) error {
				if wait := time.Until(slot); wait > 0 {
					return &account.PacedError{Remaining: wait}
				}
				return nil
			}
		})
		a.add("a1", 0)
		a.add("b1", 0)
		time.Sleep(time.Minute)
		a.wantDelivered("a1 b1")
		if tried := a.attempts(); len(tried) != 3 || !tried[1].at.Equal(slot) {
			t.Errorf("%d attempts, the second at %v; want 3, the second at %v", len(tried), tried[1].at, slot)
		}
	})
}

// The fake clock starts on Saturday, 1 January 2000. Sydney left daylight saving time on 26 March.
func TestSendingHoursFollowDaylightSavingTime(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		zone, err := time.LoadLocation("Australia/Sydney")
		if err != nil {
			t.Fatal(err)
		}
		evening := time.Date(2000, time.March, 25, 19, 59, 59, 0, zone)
		const delay = time.Second + pollInterval/2 // a poll that coincides with a turn may start an extra one
		a.queue.with(func() { a.queue.skew = time.Until(evening) - delay })
		a.set(func() {
			a.settings.Rules = account.SendingRules{Hours: account.SendingHours{From: "09:00", To: "20:00", Timezone: zone.String()}}
		})
		a.add("a1", delay)
		a.add("a2", delay)
		time.Sleep(time.Minute)
		a.wantDelivered("a1")
		const skipped = 14*time.Hour - 2*time.Minute
		a.queue.with(func() { a.queue.skew += skipped })
		time.Sleep(2 * time.Minute)
		a.wantDelivered("a1 a2")
		sent := a.deliveries()
		if night := sent[1].at.Sub(sent[0].at) + skipped; night != 14*time.Hour+time.Second {
			t.Errorf("the night lasted %v, want 13 hours and the repeated one", night)
		}
		if turns := a.turns(); turns != 2 {
			t.Errorf("%d turns, want none during the night", turns)
		}
	})
}

func TestWakeAppliesNewSendingHours(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		a.set(func() { a.settings.Rules.Hours = account.SendingHours{From: "09:00", To: "20:00", Timezone: "UTC"} })
		a.add("a1", 0)
		short := a.add("b1", 0, expiresAfter(time.Minute))
		time.Sleep(5 * time.Minute)
		a.wantDelivered("")
		a.wantFailed(short, account.OutboxExpired, "OUTBOX_EXPIRED")
		a.set(func() { a.settings.Rules.Hours = account.SendingHours{} })
		a.queue.change(func() {})
		time.Sleep(2 * pollInterval)
		a.wantDelivered("a1")
	})
}

func TestOfflineAccountCountsAsStuckAndTakesNoTurns(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		a.set(func() { a.phone = "" })
		a.add("a1", 0)
		short := a.add("b1", 0, expiresAfter(time.Minute))
		time.Sleep(StuckAfter - time.Second)
		a.wantFailed(short, account.OutboxExpired, "OUTBOX_EXPIRED")
		before, turns := a.fx.stuck(), a.turns()
		time.Sleep(StuckAfter)
		if after := a.fx.stuck(); before != 0 || after != 1 || a.turns() != turns {
			t.Errorf("the gauge went from %v to %v, during %d turns", before, after, a.turns()-turns)
		}
		a.set(func() { a.phone = ownPhone })
		time.Sleep(stuckPollInterval + pollInterval)
		a.wantDelivered("a1")
		time.Sleep(stuckPollInterval)
		if n := a.fx.stuck(); n != 0 {
			t.Errorf("%v accounts still count as stuck", n)
		}
	})
}

func TestSuspendedOutboxIsNotStuckAndContinuesWithoutAWake(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		a.set(func() { a.settings.Plan.Suspended = true })
		a.add("a1", 0)
		time.Sleep(2 * StuckAfter)
		if attempts, stuck := len(a.attempts()), a.fx.stuck(); attempts != 0 || stuck != 0 {
			t.Errorf("a suspended account made %d attempts, and %v accounts count as stuck", attempts, stuck)
		}

		a.set(func() { a.settings.Plan.Suspended = false })
		time.Sleep(suspendedInterval + pollInterval)
		a.wantDelivered("a1")
	})
}

func TestStuckOutboxesAreReadLessOften(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		a.set(func() { a.phone = "" })
		a.add("a1", 0)
		time.Sleep(StuckAfter + time.Second + time.Millisecond)
		if polls, rows := a.fx.pollsDuring(time.Minute); polls != 120 || rows != 12 {
			t.Errorf("%d polls in a minute read %d rows, want 120 and 12", polls, rows)
		}
	})
}

func TestNodeWithoutAccountsPollsOnlyToCountStuckOutboxes(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		a.hold.End(ownership.ErrReleased)
		time.Sleep(time.Millisecond)
		a.add("a1", 0)
		if polls, _ := a.fx.pollsDuring(6 * time.Minute); polls != 6*12 || a.fx.stuck() != 1 {
			t.Errorf("%d polls in 6 minutes found %v stuck accounts, want 72 and 1", polls, a.fx.stuck())
		}
	})
}

func TestOutboxYieldsToDirectSends(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		perSecond := yieldRate * runtime.GOMAXPROCS(0)
		for n := range 10 * perSecond {
			a.add(fmt.Sprint("a", n), time.Second)
		}
		time.Sleep(time.Second - time.Millisecond)
		a.set(func() { a.fx.lastDirect = time.Now() })
		time.Sleep(time.Second)
		if n := len(a.deliveries()); n != perSecond {
			t.Errorf("%d items were sent in the second after a direct send, want %d", n, perSecond)
		}
		time.Sleep(yieldWindow)
		if n := len(a.deliveries()); n != 10*perSecond {
			t.Errorf("%d items were sent after direct sends had stopped, want all", n)
		}
	})
}

func TestLongBacklogsDontStarveAnotherAccount(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		var inFlight, peak atomic.Int64
		for range 2 * maxTurns {
			busy := a.fx.addAccount()
			busy.set(func() {
				busy.after = func(*account.Message) error {
					peak.Store(max(peak.Load(), inFlight.Add(1)))
					defer inFlight.Add(-1)
					time.Sleep(100 * time.Millisecond)
					return nil
				}
			})
			for range 100 {
				busy.add("a", 0)
			}
		}
		a.add("a1", time.Second)
		time.Sleep(time.Second + 3*turnTime)
		a.wantDelivered("a1")
		if n := peak.Load(); n != maxTurns {
			t.Errorf("%d accounts sent at a time, want %d", n, maxTurns)
		}
	})
}

func TestSendingHoursEndInTheMiddleOfATurn(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		a.set(func() {
			a.settings.Rules.Hours = account.SendingHours{From: "00:00", To: "00:01", Timezone: "UTC"}
			a.after = func(*account.Message) error {
				time.Sleep(turnTime / 2)
				return nil
			}
		})
		a.add("a1", time.Minute-time.Millisecond)
		a.add("a2", time.Minute-time.Millisecond)
		time.Sleep(5 * time.Minute)
		a.wantDelivered("a1")
	})
}

func TestLowerPaceAppliesToTheCurrentPause(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		a.set(func() { a.settings.Rules.OutboxPaceMillis = new(3_600_000) })
		a.add("a1", 0)
		a.add("a2", 0)
		time.Sleep(time.Minute)
		a.queue.change(func() {})
		time.Sleep(time.Minute)
		a.wantDelivered("a1")
		a.set(func() { a.settings.Rules.OutboxPaceMillis = nil })
		a.queue.change(func() {})
		time.Sleep(2 * account.DefaultOutboxPace)
		a.wantDelivered("a1 a2")
	})
}

func TestOfflineAccountIsNotStuckOutsideItsSendingHours(t *testing.T) {
	withAccount(t, func(t *testing.T, a *fakeAccount) {
		a.set(func() {
			a.phone, a.settings.Rules.Hours = "", account.SendingHours{From: "09:00", To: "20:00", Timezone: "UTC"}
		})
		a.add("a1", 0)
		time.Sleep(time.Minute)
		a.skip(9*time.Hour - time.Minute)
		atNight := a.fx.stuck()
		time.Sleep(2 * StuckAfter)
		if inTheMorning := a.fx.stuck(); atNight != 0 || inTheMorning != 1 {
			t.Errorf("the gauge is %v at night and %v in the morning", atNight, inTheMorning)
		}
	})
}
