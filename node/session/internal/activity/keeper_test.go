package activity

import (
	"encoding/json"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/bubble"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/lifecycle"
)

// world is what outlasts an account's owners: the stored snapshot, WhatsApp and the phone.
type world struct {
	t  *testing.T
	id ownership.Cliente

	mu        sync.Mutex // guards the fields below, and those of the owners
	stored    []byte
	writes    int
	announced []time.Time
	phoneOff  bool
	pings     int
	reports   []bool
}

// owner is a Connection with the real state machine.
type owner struct {
	*world
	keeper      *Keeper
	machine     lifecycle.Machine
	onlineSince time.Time
}

// connect logs in as a new owner, which knows only the stored snapshot.
func (w *world) connect(isNew bool) *owner {
	var last account.Snapshot
	w.with(func() { _ = json.Unmarshal(w.stored, &last) })

	o := &owner{world: w, machine: lifecycle.New(time.Now(), 5)}
	o.Record(lifecycle.Begin{})
	o.Record(lifecycle.Restored{Activity: last.Activity})
	o.Record(lifecycle.Found{Phone: "+549", Unproven: isNew})
	o.keeper = Start(w.t.Context(), w.id, o)
	o.Record(lifecycle.LoggedIn{})
	o.keeper.Wake()
	return o
}

func (w *world) with(f func()) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
	return true
}

// run keeps the connection for some time, and then closes it, which also ends its presence.
func (o *owner) run(d time.Duration) {
	time.Sleep(d)
	o.keeper.Stop()
	o.RestorePresence()
}

func (o *owner) Snapshot() (s account.Snapshot) {
	o.with(func() { s = o.machine.Snapshot() })
	return s
}

func (o *owner) Record(e lifecycle.Event) {
	o.with(func() {
		before := o.machine.Snapshot()
		o.machine.Step(time.Now(), e)
		if after := o.machine.Snapshot(); after != before {
			o.stored, _ = json.Marshal(after)
			o.writes++
		}
	})
}

func (o *owner) GoOnline() bool {
	return o.with(func() {
		if o.onlineSince.IsZero() {
			o.onlineSince = time.Now()
		}
		o.announced = append(o.announced, time.Now())
	})
}

func (o *owner) RestorePresence() {
	o.with(func() {
		if d := time.Since(o.onlineSince); !o.onlineSince.IsZero() && d > 5*time.Minute {
			o.t.Errorf("the account was online for %v", d)
		}
		o.onlineSince = time.Time{}
	})
}

func (o *owner) PingPhone() bool {
	return o.with(func() {
		o.pings++
		if !o.phoneOff {
			time.AfterFunc(time.Second, func() { o.Record(lifecycle.PhoneSeen{At: time.Now()}) })
		}
	})
}

func (o *owner) ReportPhone(offline bool, _ time.Time) bool {
	return o.with(func() { o.reports = append(o.reports, offline) })
}

func (w *world) wantReports(when string, want ...bool) {
	w.with(func() {
		if !slices.Equal(w.reports, want) {
			w.t.Errorf("%s: got the reports %v, want %v", when, w.reports, want)
		}
	})
}

func TestAccountAnnouncesItselfDailyFor60Days(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		for id := range ownership.Cliente(20) {
			w := &world{t: t, id: id}
			random := rand.New(rand.NewPCG(uint64(id), 0))
			start := time.Now()
			w.connect(true).run(time.Minute) // the first owner dies while the account is online
			for time.Since(start) < 60*day {
				time.Sleep(time.Duration(random.IntN(1200)) * time.Second)
				w.connect(false).run(time.Hour + time.Duration(random.IntN(36*3600))*time.Second)
			}

			if n := len(w.announced); n < 60 || n > int(time.Since(start)/day)+2 || !w.announced[0].Equal(start) {
				t.Fatalf("account %d: got %d announcements, want one at the link and one a day: %v", id, n, w.announced)
			}
			for i, at := range append(w.announced[1:], time.Now()) {
				if gap := at.Sub(w.announced[i]); gap > 26*time.Hour {
					t.Errorf("account %d: no announcement for %v before %v", id, gap, at)
				}
			}
			w.wantReports("with an unused phone that answers pings")
		}
	})
}

func TestRestartDoesNotPutAllAccountsOnline(t *testing.T) {
	const accounts = 480
	for name, c := range map[string]struct {
		outage time.Duration
		atOnce int
	}{"upgrade": {0, 4}, "long outage": {2 * day, accounts / 10}} {
		bubble.Test(t, func(t *testing.T) {
			var all []*world
			var running sync.WaitGroup
			for id := range ownership.Cliente(accounts) {
				w := &world{t: t, id: id}
				all = append(all, w)
				running.Go(func() {
					w.connect(false).run(time.Second)
					time.Sleep(c.outage)
					w.connect(false).run(26 * time.Hour)
				})
			}
			running.Wait()

			online := make(map[time.Time]int)
			for _, w := range all {
				at := w.announced[0].Truncate(onlineFor)
				if online[at]++; online[at] > c.atOnce {
					t.Fatalf("%s: more than %d accounts went online at %v", name, c.atOnce, at)
				}
			}
		})
	}
}

func TestLongStoppedAccountAnnouncesItselfAtItsLogin(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := &world{t: t, id: 51}
		w.connect(true).run(time.Minute)
		time.Sleep(27 * day)

		w.connect(false).run(time.Second)
		if len(w.announced) != 2 {
			t.Errorf("got the announcements %v, want two", w.announced)
		}
		w.connect(false).run(day)
		w.wantReports("after the account's own absence")
	})
}

func TestSilentPhoneCausesOneWarningUntilItReturns(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := &world{t: t, id: 51, phoneOff: true}
		w.connect(true).run(10*day - time.Minute)
		w.wantReports("before the tenth day")
		for range 8 {
			w.connect(false).run(3 * time.Hour)
			w.wantReports("on the eleventh day", true)
		}
		if w.pings != 4 {
			t.Errorf("got %d pings, want one a day from the seventh", w.pings)
		}

		o := w.connect(false)
		o.Record(lifecycle.PhoneSeen{At: time.Now()})
		o.keeper.Wake()
		o.run(time.Second)
		w.wantReports("when the phone returns", true, false)
		w.connect(false).run(day)
		w.wantReports("at the next owner", true, false)
	})
}

func TestBusyPhoneCausesOneWriteAnHour(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		w := &world{t: t, id: 51}
		o := w.connect(true)
		o.run(time.Second)

		before := w.writes
		for range 3 * 60 {
			time.Sleep(time.Minute)
			o.Record(lifecycle.PhoneSeen{At: time.Now()})
		}
		if got := w.writes - before; got != 3 {
			t.Errorf("got %d writes in three hours", got)
		}
	})
}
