package claims

import (
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/bubble"
	"session-manager/node/lib/syncbuffer"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// noSpace is etcd's error when its storage quota is exceeded.
func noSpace() error {
	return fmt.Errorf("%w: %w", ownership.ErrUnknownOutcome, ownership.ErrRefused)
}

// acquireFailures are the failures that stop a node from acquiring accounts, with the source of each.
var acquireFailures = map[string]struct {
	set func(k *keeperTest, on bool)
	by  string
}{
	"store unavailable": {func(k *keeperTest, on bool) {
		k.fences.Fail(map[bool]error{true: fmt.Errorf("%w: read-only", account.ErrStoreUnavailable)}[on])
	}, "store"},
	"etcd quota exceeded": {func(k *keeperTest, on bool) { k.etcd.SetCreateError(map[bool]error{true: noSpace()}[on]) }, "etcd"},
	"etcd rejects the user": {func(k *keeperTest, on bool) {
		k.etcd.SetCreateError(map[bool]error{true: ownership.ErrRefused}[on])
	}, "etcd"},
}

// When accounts can't be acquired, retries back off and soon only one account probes for all. Requests fail immediately
// meanwhile, the log gets a single line, and everything recovers after the first success.
func TestAcquisitionBacksOffDuringOutage(t *testing.T) {
	for name, h := range acquireFailures {
		t.Run(name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				var lines syncbuffer.Buffer
				k := newKeeperTest(t)
				k.log = slog.New(slog.NewTextHandler(&lines, nil))
				h.set(k, true)
				start := time.Now()
				recovered := k.capacityChanged.Wait()
				tries := func() int64 { k.etcd.Mu.Lock(); defer k.etcd.Mu.Unlock(); return k.etcd.Creates }
				for time.Since(start) < time.Second { // sweeps and requests, in a tight loop
					for c := ownership.Cliente(1); c <= 50; c++ {
						k.Restore(c)
					}
					_, _, err := k.Session(k.ctx, 51, ownership.Urgent)
					var backoff *BackoffError
					if !errors.As(err, &backoff) || FailureSource(backoff) != h.by {
						t.Fatalf("%v", err)
					}
					time.Sleep(time.Millisecond)
				}
				// Each account may be tried once before the outage is recognized. After that only the probe is.
				if n := tries(); n > 60 {
					t.Errorf("%d create requests, want at most 60", n)
				}
				if n := strings.Count(lines.String(), "level="); n != 1 || !strings.Contains(lines.String(), "by="+h.by) {
					t.Errorf("log:\n%s", lines.String())
				}
				if err := k.RecentFailure(); err == nil {
					t.Error("no failure is reported for /readyz")
				}
				h.set(k, false)
				testwait.Eventually(t, "account 1 to be acquired", func() bool { k.Restore(1); return k.Manages(1) && k.RecentFailure() == nil })
				wait(t, "the recovery signal", recovered)
				for c := ownership.Cliente(1); c <= 51; c++ {
					if _, _, err := k.Session(k.ctx, c, ownership.Urgent); err != nil {
						t.Errorf("account %s: %v", c, err)
					}
				}
			})
		})
	}
}

// An account whose own fence can't be raised doesn't stop others from being acquired.
func TestOneFailingAccountDoesNotBlockOthers(t *testing.T) {
	bubble.Test(t, func(t *testing.T) {
		k := newKeeperTest(t)
		k.fences.Fail(fmt.Errorf("%w: lock timeout", account.ErrStoreUnavailable))
		if _, _, err := k.Session(k.ctx, 1, ownership.Urgent); err == nil {
			t.Fatal("no error")
		}
		k.fences.Fail(nil)
		if _, _, err := k.Session(k.ctx, 2, ownership.Urgent); err != nil {
			t.Errorf("another account: %v", err)
		}
		if _, _, err := k.Session(k.ctx, 1, ownership.Urgent); err == nil {
			t.Error("the account was retried without a backoff")
		}
		testwait.Eventually(t, "account 1 to be acquired", func() bool { _, _, err := k.Session(k.ctx, 1, ownership.Urgent); return err == nil })
	})
}
