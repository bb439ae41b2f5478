package claims

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/syncbuffer"
	"session-manager/node/ownership"
)

// noSpace is etcd's error when its storage quota is exceeded.
func noSpace() error {
	return fmt.Errorf("%w: %w", ownership.ErrUnknownOutcome, ownership.ErrRefused)
}

// hindrances are failures that stop a node from acquiring accounts, and the culprit of each.
var hindrances = map[string]struct {
	set func(k *keeperTest, on bool)
	by  string
}{
	"the store is away": {func(k *keeperTest, on bool) {
		k.fences.Fail(map[bool]error{true: fmt.Errorf("%w: read-only", account.ErrStoreUnavailable)}[on])
	}, "store"},
	"etcd's quota is used up": {func(k *keeperTest, on bool) { k.etcd.Refusing(map[bool]error{true: noSpace()}[on]) }, "etcd"},
	"etcd refuses the user": {func(k *keeperTest, on bool) {
		k.etcd.Refusing(map[bool]error{true: ownership.ErrRefused}[on])
	}, "etcd"},
}

// TestFaultF3B4: when accounts can't be acquired, retries back off and soon only one account probes for all. Requests fail at once
// meanwhile, the log gets a single line, and everything recovers after the first success.
func TestFaultF3B4(t *testing.T) {
	for name, h := range hindrances {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var lines syncbuffer.Buffer
			k := newKeeperTest(t)
			k.log = slog.New(slog.NewTextHandler(&lines, nil))
			h.set(k, true)
			begun := time.Now()
			recovered := k.able.Wait()
			tries := func() int64 { k.etcd.Mu.Lock(); defer k.etcd.Mu.Unlock(); return k.etcd.Creates }
			for time.Since(begun) < time.Second { // sweeps and requests, in a tight loop
				for c := ownership.Cliente(1); c <= 50; c++ {
					k.Restore(c)
				}
				_, _, err := k.Session(k.ctx, 51)
				var setback *SetbackError
				if !errors.As(err, &setback) || Culprit(setback) != h.by {
					t.Fatalf("%v", err)
				}
				time.Sleep(time.Millisecond)
			}
			// Each account may be tried once before the outage is recognized. After that only the probe is.
			if n := tries(); n > 60 {
				t.Errorf("etcd was asked %d times", n)
			}
			if n := strings.Count(lines.String(), "level="); n != 1 || !strings.Contains(lines.String(), "by="+h.by) {
				t.Errorf("log:\n%s", lines.String())
			}
			if err := k.Setback(); err == nil {
				t.Error("/readyz would say nothing")
			}
			h.set(k, false)
			k.eventually(t, func() bool { k.Restore(1); return k.Kept(1) && k.Setback() == nil })
			wait(t, "word that it works again", recovered)
			for c := ownership.Cliente(1); c <= 51; c++ {
				if _, _, err := k.Session(k.ctx, c); err != nil {
					t.Errorf("cliente %s: %v", c, err)
				}
			}
		})
	}
}

// TestFaultF3OneAlone: an account whose own fence can't be raised doesn't stop others from being acquired.
func TestFaultF3OneAlone(t *testing.T) {
	k := newKeeperTest(t)
	k.fences.Fail(fmt.Errorf("%w: lock timeout", account.ErrStoreUnavailable))
	if _, _, err := k.Session(k.ctx, 1); err == nil {
		t.Fatal("no error")
	}
	k.fences.Fail(nil)
	if _, _, err := k.Session(k.ctx, 2); err != nil {
		t.Errorf("another: %v", err)
	}
	if _, _, err := k.Session(k.ctx, 1); err == nil {
		t.Error("it was tried again at once")
	}
	k.eventually(t, func() bool { _, _, err := k.Session(k.ctx, 1); return err == nil })
}
