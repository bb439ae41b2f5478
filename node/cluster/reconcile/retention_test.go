package reconcile

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/node/cluster/internal/fake"
	"session-manager/node/cluster/liveness/livenesstest"
	"session-manager/node/cluster/placement"
	"session-manager/node/lib/notify"
	"session-manager/node/lib/syncbuffer"
	"session-manager/node/ownership"
	"session-manager/node/store/purge"
)

// fakeStore is a store with expired rows.
type fakeStore struct {
	onHold atomic.Bool

	mu          sync.Mutex // guards the fields below
	deleted     []ownership.Cliente
	sends       int64
	texts       int64
	heartbeats  int64
	events      int64         // older than a week
	excess      int64         // events above an account's limit
	deadLetters int64         // dead letters older than a week
	devices     int64         // rows of logged-out devices
	files       int64         // keys of files older than 35 days
	outbox      int64         // outbox items that were finished over a week ago
	newChats    int64         // chats that were started over a day ago
	stories     int64         // recipients of statuses that were posted over two days ago
	secrets     int64         // expired message secrets
	err         error         // of sends and heartbeats
	eventsTime  time.Duration // how long it takes to delete a batch of events
	calls       int
	keep        time.Duration
}

func (f *fakeStore) PruneSends(_ context.Context, age time.Duration, limit int) (int64, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.calls++
	f.keep = age
	if f.err != nil {
		return 0, f.err
	}
	n := min(f.sends, int64(limit))
	f.sends -= n
	return n, nil
}

func (f *fakeStore) PruneDevices(_ context.Context, _ time.Duration, limit int) (int64, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	n := min(f.devices, int64(limit))
	f.devices -= n
	return n, nil
}

func (f *fakeStore) PruneTexts(_ context.Context, _ *string, age time.Duration, limit int) (int64, bool, error) {
	n := f.prune(&f.texts, age == TextRetention, limit)
	return n, n == int64(limit), nil
}

func (f *fakeStore) PruneEvents(_ context.Context, age time.Duration, limit int) (int64, error) {
	var takes time.Duration
	f.with(func() { takes = f.eventsTime })
	time.Sleep(takes)
	return f.prune(&f.events, age == 7*24*time.Hour, limit), nil
}

func (f *fakeStore) TrimEvents(_ context.Context, maxEvents int64, limit int) (int64, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	n := min(f.excess, int64(limit))
	f.excess -= n
	return n, nil
}

func (f *fakeStore) PruneDeadLetters(_ context.Context, age time.Duration, limit int) (int64, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if age != 7*24*time.Hour {
		return 0, nil
	}
	n := min(f.deadLetters, int64(limit))
	f.deadLetters -= n
	return n, nil
}

func (f *fakeStore) PruneFiles(_ context.Context, age time.Duration, limit int) (int64, error) {
	return f.prune(&f.files, age == 35*24*time.Hour, limit), nil
}

func (f *fakeStore) PruneOutbox(_ context.Context, age time.Duration, limit int) (int64, error) {
	return f.prune(&f.outbox, age == 7*24*time.Hour, limit), nil
}

func (f *fakeStore) PruneTable(_ context.Context, name string, age time.Duration, limit int) (int64, error) {
	switch name {
	case "new_chats":
		return f.prune(&f.newChats, age == 24*time.Hour, limit), nil
	case "story_recipients":
		return f.prune(&f.stories, age == 48*time.Hour, limit), nil
	}
	return 0, nil
}

// prune deletes up to limit rows, if the caller has named their age.
func (f *fakeStore) prune(rows *int64, isTheirAge bool, limit int) (n int64) {
	f.with(func() {
		if isTheirAge {
			n = min(*rows, int64(limit))
			*rows -= n
		}
	})
	return n
}

func (f *fakeStore) NeverPaired(_ context.Context, _ time.Duration, after ownership.Cliente, _ int) ([]purge.Unpaired, error) {
	if after >= 8 {
		return nil, nil
	}
	return []purge.Unpaired{
		{Cliente: 7, Token: ownership.Token{Generation: 1, Revision: 7}},
		{Cliente: 8, Token: ownership.Token{Generation: 1, Revision: 8}}}, nil
}

func (f *fakeStore) DeleteUnpaired(_ context.Context, c ownership.Cliente, t ownership.Token) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.deleted = append(f.deleted, c)
	return nil
}

func (f *fakeStore) PrunePlans(context.Context, string, *ownership.Cliente, int) (int64, bool, error) {
	return 0, false, nil
}

func (f *fakeStore) ExpireWaits(context.Context, time.Duration, int) (int64, error) { return 0, nil }

func (f *fakeStore) PruneCrashes(context.Context, time.Duration) (int64, error) { return 0, nil }

func (f *fakeStore) PruneHeartbeats(context.Context, time.Duration) (int64, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	n := f.heartbeats
	f.heartbeats = 0
	return n, f.err
}

func (f *fakeStore) Sweep(_ context.Context, at *purge.Sweep, limit int) (purge.SweepResult, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if at.Done {
		return purge.SweepResult{}, nil
	}
	n := min(f.secrets, int64(limit))
	f.secrets -= n
	at.Done = f.secrets == 0
	return purge.SweepResult{Secrets: n}, nil
}

func (f *fakeStore) with(change func()) {
	f.mu.Lock()
	defer f.mu.Unlock()
	change()
}

// withRetention runs a test on n1, alone on its ring, with 10,000 expired sends in the store.
func withRetention(
	t *testing.T, keep time.Duration, test func(t *testing.T, l *livenesstest.Node, c *Retention, f *fakeStore, log func() string),
) {
	livenesstest.With(t, func(t *testing.T, l *livenesstest.Node) {
		var lines syncbuffer.Buffer
		f := &fakeStore{sends: cleanLogRows, texts: cleanBatch + 1, heartbeats: 3}
		m := &rebalancerTest{Node: l, changed: &notify.Change{}}
		c := &Retention{Node: "n1", Periods: fixedPeriods(7*24*time.Hour, keep),
			Keeper: l.Keeper, Placement: &placement.Placement{Config: placement.Config{Targets: m}}, Store: f,
			Owned: func(c ownership.Cliente) bool { return c == 7 }, Suspended: f.onHold.Load,
			Log: slog.New(slog.NewTextHandler(&lines, nil)), Metrics: NewMetrics(prometheus.NewRegistry())}
		c.Placement.Place([]string{"n1"}, nil)
		ctx, cancel := context.WithCancel(context.Background())
		done := make(chan struct{})
		go func() { defer close(done); c.Run(ctx) }()
		test(t, l, c, f, lines.String)
		cancel()
		<-done
	})
}

func TestCleaning(t *testing.T) {
	withRetention(t, 24*time.Hour, func(t *testing.T, _ *livenesstest.Node, c *Retention, f *fakeStore, log func() string) {
		time.Sleep(cleanInterval + 2*time.Second)
		f.with(func() {
			if want := cleanLogRows/cleanBatch + 1; f.sends != 0 && f.calls < want || f.heartbeats != 0 ||
				len(f.deleted) != 1 || f.deleted[0] != 8 || f.keep != 24*time.Hour {
				t.Errorf("%d sends and %d heartbeats left after %d calls with age %v; deleted accounts %v",
					f.sends, f.heartbeats, f.calls, f.keep, f.deleted)
			}
		})
		time.Sleep(cleanInterval)
		f.with(func() {
			if f.sends != 0 {
				t.Errorf("%d sends left", f.sends)
			}
		})
		if got := fake.CounterValue(t, c.Metrics.cleaned.WithLabelValues("sends")); got != cleanLogRows {
			t.Errorf("metric counts %v rows", got)
		}
		if n := strings.Count(log(), "rows=10000"); n != 1 {
			t.Errorf("%d lines: %s", n, log())
		}
	})
}

// Sent texts are deleted after a week, even if their idempotency keys are kept longer.
func TestTextsAreDeletedAfterAWeek(t *testing.T) {
	withRetention(t, 0, func(t *testing.T, _ *livenesstest.Node, c *Retention, f *fakeStore, _ func() string) {
		time.Sleep(cleanInterval + time.Second)
		f.with(func() {
			if f.texts != 0 || f.sends != cleanLogRows {
				t.Errorf("%d texts and %d sends left", f.texts, f.sends)
			}
		})
		if got := fake.CounterValue(t, c.Metrics.cleaned.WithLabelValues("texts")); got != cleanBatch+1 {
			t.Errorf("metric counts %v rows", got)
		}
	})
}

// Events are deleted when they expire, delivered or not, and earlier if an account has too many.
func TestOldEventsAreDeleted(t *testing.T) {
	withRetention(t, 0, func(t *testing.T, _ *livenesstest.Node, c *Retention, f *fakeStore, _ func() string) {
		f.with(func() { f.events, f.excess, f.deadLetters = cleanBatch+1, 2*cleanBatch, cleanBatch+7 })
		time.Sleep(cleanInterval + time.Second)
		f.with(func() {
			if f.events != 0 || f.excess != 0 || f.deadLetters != 0 {
				t.Errorf("%d old events, %d too many and %d dead letters left", f.events, f.excess, f.deadLetters)
			}
		})
		if got := fake.CounterValue(t, c.Metrics.cleaned.WithLabelValues("events")); got != 3*cleanBatch+1 {
			t.Errorf("metric counts %v rows", got)
		}
	})
}

// The keys of files are kept longer than events, as long as WhatsApp keeps the files.
func TestOldFileKeysAreDeleted(t *testing.T) {
	withRetention(t, 0, func(t *testing.T, _ *livenesstest.Node, _ *Retention, f *fakeStore, _ func() string) {
		f.with(func() { f.files = cleanBatch + 1 })
		time.Sleep(cleanInterval + time.Second)
		f.with(func() {
			if f.files != 0 {
				t.Errorf("%d old files left", f.files)
			}
		})
	})
}

func TestFinishedOutboxItemsAndOldNewChatsAreDeleted(t *testing.T) {
	withRetention(t, 0, func(t *testing.T, _ *livenesstest.Node, _ *Retention, f *fakeStore, _ func() string) {
		f.with(func() { f.outbox, f.newChats, f.stories = cleanBatch+1, cleanBatch+2, cleanBatch+3 })
		time.Sleep(cleanInterval + time.Second)
		f.with(func() {
			if f.outbox != 0 || f.newChats != 0 || f.stories != 0 {
				t.Errorf("%d outbox items, %d new chats and %d recipients of statuses left", f.outbox, f.newChats, f.stories)
			}
		})
	})
}

// Only one node cleans, and only while it has a lease. A retention of 0 keeps sends forever.
func TestOnlyOneNodeCleans(t *testing.T) {
	for name, c := range map[string]struct {
		keep       time.Duration
		prepare    func(l *livenesstest.Node, c *Retention)
		sends      int64 // sends left
		heartbeats int64
	}{
		"another node":    {time.Hour, func(_ *livenesstest.Node, c *Retention) { c.Placement.Place([]string{"n2"}, nil) }, cleanLogRows, 3},
		"nobody":          {time.Hour, func(_ *livenesstest.Node, c *Retention) { c.Placement.Place(nil, nil) }, cleanLogRows, 3},
		"without a lease": {time.Hour, func(l *livenesstest.Node, _ *Retention) { l.CutEtcd(true) }, cleanLogRows, 3},
		"forever":         {0, func(*livenesstest.Node, *Retention) {}, cleanLogRows, 0},
	} {
		withRetention(t, c.keep, func(t *testing.T, l *livenesstest.Node, cl *Retention, f *fakeStore, _ func() string) {
			c.prepare(l, cl)
			time.Sleep(3 * cleanInterval)
			f.with(func() {
				if f.sends != c.sends || f.heartbeats != c.heartbeats {
					t.Errorf("%s: %d sends and %d heartbeats left", name, f.sends, f.heartbeats)
				}
			})
		})
	}
}

func TestNothingIsCleanedOnHold(t *testing.T) {
	withRetention(t, time.Hour, func(t *testing.T, _ *livenesstest.Node, _ *Retention, f *fakeStore, _ func() string) {
		f.onHold.Store(true)
		time.Sleep(3 * cleanInterval)

		f.with(func() {
			if f.sends != cleanLogRows || f.heartbeats != 3 {
				t.Errorf("%d sends and %d heartbeats left", f.sends, f.heartbeats)
			}
		})
	})
}

func TestFailedCleanupIsRetried(t *testing.T) {
	withRetention(t, time.Hour, func(t *testing.T, _ *livenesstest.Node, c *Retention, f *fakeStore, log func() string) {
		f.with(func() { f.err = fake.ErrInjected })
		time.Sleep(2*cleanInterval + time.Second)
		if n := strings.Count(log(), "table=sends"); n != 2 {
			t.Errorf("%d errors logged, want 2: %s", n, log())
		}
		f.with(func() {
			if f.texts != 0 {
				t.Errorf("the failure of other tables has left %d texts", f.texts)
			}
		})
		wantBehind(t, c, "sends", 0)
		time.Sleep(time.Minute)
		wantBehind(t, c, "sends", time.Minute)
		f.with(func() { f.err = nil })
		time.Sleep(2 * cleanInterval)
		f.with(func() {
			if f.sends != 0 {
				t.Errorf("%d sends left", f.sends)
			}
		})
	})
}
