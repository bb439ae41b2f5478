package webhook

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// Events that have waited through a pause or without an owner are older than MaxAge when they are first tried. They
// become dead letters only after the endpoint has accepted nothing for half that time. If it was already failing, and
// not paused, an eighth is enough.
func TestOldEventsOutliveAnOutage(t *testing.T) {
	down := func(*call, context.Context) (int, []string) { return 503, nil }
	type waitFunc func(t *testing.T, n, next *node, w account.Webhook, o *ownedAccount)
	for name, wait := range map[string]waitFunc{
		"the webhook was paused": func(t *testing.T, n, _ *node, w account.Webhook, _ *ownedAccount) {
			for _, paused := range []bool{true, false} {
				if _, err := n.service.Change(t.Context(), 0, w.ID, func(w *account.Webhook) { w.Paused = paused }); err != nil {
					t.Fatal(err)
				}
				if paused {
					time.Sleep(3 * time.Hour)
				}
			}
		},
		"the account was offline": func(_ *testing.T, n, _ *node, _ account.Webhook, o *ownedAccount) {
			o.release()
			time.Sleep(3 * time.Hour)
			n.own(51)
		},
		"the account moved": func(_ *testing.T, _, next *node, _ account.Webhook, o *ownedAccount) {
			o.release()
			time.Sleep(3 * time.Hour)
			next.own(51)
		},
		"the node was down": func(_ *testing.T, n, next *node, _ account.Webhook, _ *ownedAccount) {
			n.stop()
			time.Sleep(3 * time.Hour)
			next.own(51)
		},
	} {
		t.Run(name, func(t *testing.T) {
			withCluster(t, func(t *testing.T, c *cluster) {
				n, next := c.start(Timing{MaxAge: time.Hour}), c.start(Timing{MaxAge: time.Hour})
				defer next.stop()
				defer n.stop()
				o, other := n.own(51), n.own(52)
				w := n.addWebhook(0, hubURL, nil)
				c.setHandler(down)
				for range 3 {
					o.store("message", 0)
					other.store("message", 0)
				}
				time.Sleep(time.Minute) // the endpoint is down before the wait
				wait(t, n, next, w, o)
				dead := func() (n int) {
					synctest.Wait()
					c.fakeStore.mu.Lock()
					defer c.fakeStore.mu.Unlock()
					for _, l := range c.letters {
						if l.Cliente == 51 {
							n++
						}
					}
					return n
				}
				limit := 7*time.Minute + 30*time.Second
				if name == "the webhook was paused" {
					limit = 30 * time.Minute
				}
				time.Sleep(limit - 2*time.Minute)
				if n := dead(); n > 0 {
					t.Errorf("%d dead letters after %v of failure", n, limit-2*time.Minute)
				}
				time.Sleep(4 * time.Minute)
				if n := dead(); n != 3 {
					t.Errorf("%d dead letters after %v of failure", n, limit+2*time.Minute)
				}
			})
		})
	}
}

// During a long outage, nodes restart more often than every MaxAge/2. The events must still become dead letters, or
// they would be deleted with the log.
func TestEventsExpireAcrossRestarts(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{MaxAge: time.Hour})
		defer func() { n.stop() }()
		o := n.own(51)
		n.addWebhook(0, hubURL, nil)
		c.setHandler(func(*call, context.Context) (int, []string) { return 503, nil })
		o.store("message", 0)
		o.store("message", 0)
		for range 6 {
			time.Sleep(20 * time.Minute)
			n.stop()
			n = c.start(Timing{MaxAge: time.Hour})
			n.own(51)
		}
		if synctest.Wait(); len(c.letters) != 2 {
			t.Errorf("%d dead letters after 2 hours", len(c.letters))
		}
	})
}

// An event that always gets a long Retry-After doesn't block those after it.
func TestRetryAfterForABadEvent(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		o := n.own(51)
		n.addWebhook(51, hubURL, nil)
		c.setHandler(func(call *call, _ context.Context) (int, []string) {
			if call.event.Sequence == 2 {
				return 503, []string{"Retry-After", "3600"}
			}
			return 200, nil
		})
		for range 4 {
			o.store("message", 0)
		}
		time.Sleep(time.Second)
		if got := c.sequences(hubURL, 51); !slices.Equal(got, seqRange(1, 4)) {
			t.Errorf("calls %v", got)
		}
	})
}

// An endpoint with a per-account rate limit always rejects some events. It doesn't count as failing, so the store isn't
// updated constantly.
func TestPerAccountRateLimitIsNotAFailure(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		var accounts []*ownedAccount
		for id := range ownership.Cliente(20) {
			accounts = append(accounts, n.own(id+1))
		}
		w := n.addWebhook(0, hubURL, nil)
		nextAllowed := make(map[ownership.Cliente]time.Time)
		c.setHandler(func(call *call, _ context.Context) (int, []string) {
			c.receiver.mu.Lock()
			defer c.receiver.mu.Unlock()
			if call.at.Before(nextAllowed[call.event.Cliente]) {
				return 429, []string{"Retry-After", "90"}
			}
			nextAllowed[call.event.Cliente] = call.at.Add(90 * time.Second)
			return 200, nil
		})
		for range 600 {
			for _, o := range accounts {
				o.store("message", 0)
				time.Sleep(50 * time.Millisecond)
			}
		}
		synctest.Wait()
		if c.reports > 4 {
			t.Errorf("got %d status writes for %s, want at most 4", c.reports, w.ID)
		}
	})
}

// While the store saves no dead letters, expired events wait, without repeated reads of the log.
func TestExpiredEventsWaitForTheStore(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{MaxAge: time.Hour})
		defer n.stop()
		c.appendOnly, c.diskFull = true, true
		n.addWebhook(0, hubURL, nil)
		c.setHandler(func(*call, context.Context) (int, []string) { return 503, nil })
		for id := range ownership.Cliente(20) {
			o := n.own(id + 1)
			for range 200 {
				o.store("message", 0)
			}
		}
		// Every second of this state costs a failed write of maxUnsaved dead letters.
		time.Sleep(time.Hour + volume(time.Minute, time.Hour))
		synctest.Wait()
		c.fakeStore.mu.Lock()
		before := c.reads
		c.fakeStore.mu.Unlock()
		minutes := volume(2, 10)
		time.Sleep(time.Duration(minutes) * time.Minute)
		synctest.Wait()
		c.fakeStore.mu.Lock()
		if reads := c.reads - before; reads > 10*minutes {
			t.Errorf("got %d log reads in %d minutes, want at most 10 a minute", reads, minutes)
		}
		c.diskFull = false
		c.fakeStore.mu.Unlock()
		time.Sleep(20 * time.Second)
		if synctest.Wait(); len(c.letters) != 4000 {
			t.Errorf("got %d dead letters after the store recovered, want 4000", len(c.letters))
		}
	})
}

// A Retry-After for one account pauses the others for a minute at most, and only once. The account itself gets the requested pause each
// time.
func TestRetryAfterIsForOneAccount(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		busy, other := n.own(51), n.own(52)
		n.addWebhook(0, hubURL, nil)
		acceptedAt := make(map[string]time.Time)
		c.setHandler(func(call *call, _ context.Context) (int, []string) {
			if call.event.Cliente == ownership.Cliente(51) {
				return 429, []string{"Retry-After", "3600"}
			}
			c.receiver.mu.Lock()
			defer c.receiver.mu.Unlock()
			acceptedAt[call.id] = call.at
			return 200, nil
		})
		busy.store("message", 0)
		time.Sleep(time.Millisecond)
		var events []account.Event
		for range 270 {
			events = append(events, other.store("message", 0))
			time.Sleep(time.Minute)
		}
		synctest.Wait()
		for i, e := range events {
			limit := time.Second
			if i == 0 {
				limit = time.Minute
			}
			if at := acceptedAt[e.ID]; at.IsZero() || at.Sub(e.StoredAt) > limit {
				t.Errorf("event %d was accepted after %v", i, at.Sub(e.StoredAt))
			}
		}
		if got := c.sequences(hubURL, 51); len(got) != 5 {
			t.Errorf("got %d calls in 4.5 hours with a Retry-After of one hour, want 5", len(got))
		}
	})
}

// If an endpoint is down for days, many events expire at the same time. They are stored in batches of limited size.
func TestDeadLettersAreSavedInBatches(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{MaxAge: time.Hour})
		defer n.stop()
		c.appendOnly = true
		o := n.own(51)
		n.addWebhook(0, hubURL, nil)
		c.setHandler(func(*call, context.Context) (int, []string) { return 503, nil })
		events := volume(5*maxUnsaved, 50_000)
		for range events {
			o.store("message", 0)
		}
		time.Sleep(2 * time.Hour)
		synctest.Wait()
		if len(c.letters) != events || c.maxBatch > 2*maxUnsaved {
			t.Errorf("%d dead letters, up to %d in one statement", len(c.letters), c.maxBatch)
		}
	})
}
