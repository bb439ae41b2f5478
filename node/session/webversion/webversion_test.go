package webversion

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"session-manager/node/lib/bubble"
)

var builtIn = Version{2, 3000, 100}

// page stands in for WhatsApp's page. A lookup takes a second.
type page struct {
	revision atomic.Uint32 // lookups fail while it is 0
	reads    atomic.Int32
}

func (p *page) lookup(ctx context.Context) (Version, error) {
	p.reads.Add(1)
	select {
	case <-ctx.Done():
		return Version{}, ctx.Err()
	case <-time.After(time.Second):
	}
	if n := p.revision.Load(); n != 0 {
		return Version{2, 3000, n}, nil
	}
	return Version{}, errors.New("away")
}

// run runs a Keeper until the test ends, and returns its page and its log.
func run(t *testing.T, revision uint32, cfg Config) (*Keeper, *page, *bytes.Buffer) {
	t.Helper()
	p, log := new(page), new(bytes.Buffer)
	p.revision.Store(revision)
	cfg.BuiltIn, cfg.Lookup, cfg.Log = builtIn, p.lookup, slog.New(slog.NewTextHandler(log, nil))
	k := New(cfg)
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() { k.Run(ctx); close(done) }()
	t.Cleanup(func() { cancel(); <-done })
	return k, p, log
}

func sleep(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

func TestParse(t *testing.T) {
	for _, text := range []string{"2.3000.1045649367", "2.3000.1", "2.3001.7", "3.0.1"} {
		if v, err := Parse(text); err != nil || v.String() != text {
			t.Errorf("%s: %v, %v", text, v, err)
		}
	}
	for _, text := range []string{"", "1045649367", "2.3000", "2.3000.", "2.3000.0", "2.3000.1.1", "2.3000.-1", "2.3000.+1", " 2.3000.1",
		"2.3000.1 ", "v2.3000.1", "2.3000.01", "2.3000.4294967297", "2.2412.54", "1.3000.1045649367", "2.3000.x", "2,3000,1"} {
		if v, err := Parse(text); err == nil {
			t.Errorf("Parse(%q) = %v, want an error", text, v)
		}
	}
}

// The page never lowers the version below the one built into whatsmeow, and an operator's version takes precedence over
// both.
func TestHigherVersionWins(t *testing.T) {
	for _, c := range []struct{ page, set, want uint32 }{
		{page: 99, want: 100}, {page: 101, want: 101}, {page: 0, want: 100}, {page: 101, set: 7, want: 7}, {page: 101, set: 200, want: 200},
	} {
		bubble.Test(t, func(t *testing.T) {
			var cfg Config
			if c.set != 0 {
				cfg.Override = Version{2, 3000, c.set}
			}
			k, _, log := run(t, c.page, cfg)
			sleep(2 * time.Second)
			if got := k.Current()[2]; got != c.want {
				t.Errorf("%+v: %d", c, got)
			}
			if warned := strings.Contains(log.String(), "unable to link"); warned != (c.set == 7) {
				t.Errorf("%+v: %s", c, log)
			}
		})
	}
}

// A node that runs for months looks the version up once a day.
func TestTheVersionIsLookedUpDaily(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		k, p, _ := run(t, 101, Config{})
		for day := range uint32(30) {
			p.revision.Store(102 + day)
			sleep(maxAge + retryInterval)
			if got := k.Current()[2]; got != 102+day {
				t.Fatalf("day %d: version %d", day, got)
			}
		}
		if reads := p.reads.Load(); reads > 32 {
			t.Errorf("got %d lookups in 30 days, want at most 32", reads)
		}
	})
}

// A pairing waits for the first lookup, and for another one if the last successful one is too old. It doesn't wait
// again right after a failed lookup.
func TestAPairingWaitsForAFreshVersion(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		k, p, _ := run(t, 101, Config{})
		<-k.Fresh()
		if k.Current()[2] != 101 {
			t.Error("Fresh didn't wait for the first lookup")
		}
		p.revision.Store(0)
		sleep(maxAge + retryInterval/2) // the daily lookup fails
		before := p.reads.Load()
		p.revision.Store(102)
		for range 100 {
			<-k.Fresh()
		}
		if got := k.Current()[2]; got != 102 || p.reads.Load() != before+1 {
			t.Errorf("got version %d after %d lookups, want 102 after 1", got, p.reads.Load()-before)
		}
		p.revision.Store(0)
		sleep(2*maxAge + time.Hour)
		<-k.Fresh()
		start := time.Now()
		<-k.Fresh()
		if time.Since(start) > 0 {
			t.Error("Fresh waited again right after a failed lookup")
		}
	})
}

// Ten thousand rejected accounts share one lookup every ten minutes and one log line, and try a newer version one by
// one.
func TestRejectedAccountsWaitForAnotherVersion(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		const accounts, rate = 10_000, 100
		k, p, log := run(t, 100, Config{Rate: rate})
		sleep(time.Hour)
		before := p.reads.Load()
		var tried atomic.Int32
		for range accounts {
			k.AddWaiting(1)
			go func() {
				<-k.Rejected(builtIn)
				if _, err := k.Retry(builtIn); err == nil {
					t.Error("Retry succeeded without a newer version")
				}
				<-k.Changed(builtIn)
				in, err := k.Retry(builtIn)
				if err != nil {
					t.Error(err)
				}
				time.Sleep(in)
				tried.Add(1)
				k.AddWaiting(-1)
			}()
		}
		sleep(30*time.Minute + 2*time.Second)
		if reads := p.reads.Load() - before; reads != 4 {
			t.Errorf("%d lookups in 30 minutes, want 4", reads)
		}
		if lines := strings.Count(log.String(), "--whatsapp-version"); lines != 1 {
			t.Errorf("got %d log lines, want 1:\n%s", lines, log)
		}
		if err := fmt.Sprint(k.Err()); !strings.Contains(err, "10000 accounts") || !strings.Contains(err, "--whatsapp-version") {
			t.Errorf("error lacks the count or the flag: %s", err)
		}
		p.revision.Store(101)
		sleep(retryInterval + time.Second)
		first := tried.Load()
		sleep(10 * time.Second)
		if n := tried.Load() - first; n > 10*rate {
			t.Errorf("%d accounts tried within 10 s", n)
		}
		sleep(accounts / rate * time.Second)
		if tried.Load() != accounts || k.Waiting() != 0 || k.Err() != nil {
			t.Errorf("%d tried, %d wait, %v", tried.Load(), k.Waiting(), k.Err())
		}
	})
}

// If WhatsApp rejects an operator's version, the error names the flag, and a version that would work if one is known.
func TestRejectedOverrideErrorNamesTheFlag(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		set := Version{2, 3000, 50}
		k, _, log := run(t, 101, Config{Override: set})
		k.AddWaiting(1)
		<-k.Rejected(set)
		_, err := k.Retry(set)
		if err == nil || !strings.Contains(err.Error(), "--whatsapp-version 2.3000.50") || !strings.Contains(err.Error(), "2.3000.101") {
			t.Errorf("%v", err)
		}
		if !strings.Contains(log.String(), "--whatsapp-version 2.3000.50") {
			t.Errorf("log: %s", log)
		}
	})
}
