package webhook

import (
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// An endpoint that is down gets eight quick retries, then exponential backoff up to 30 s, however many accounts are
// waiting. Once it recovers, all events are delivered in order.
func TestDownEndpointIsProbedWithBackoff(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		var accounts []*ownedAccount
		for id := range 20 {
			accounts = append(accounts, n.own(ownership.Cliente(id+1)))
		}
		n.addWebhook(0, hubURL, nil)
		c.setHandler(func(*call, context.Context) (int, []string) { return 503, nil })
		start := time.Now()
		first := accounts[0].store("message", 0)
		time.Sleep(5 * time.Second)
		var tries []time.Duration
		for _, call := range c.received() {
			tries = append(tries, call.at.Sub(start))
			if call.id != first.ID {
				t.Errorf("a retry has webhook-id %s, want %s", call.id, first.ID)
			}
		}
		if len(tries) != 16 || tries[7] > 70*time.Millisecond || tries[15] < 3*time.Second {
			t.Fatalf("tries at %v, want eight within 70 ms, then pauses that double", tries)
		}
		for range 10 {
			for _, o := range accounts {
				o.store("message", 0)
			}
		}
		time.Sleep(10 * time.Minute)
		outage := len(c.received())
		time.Sleep(10 * time.Minute)
		if probes := len(c.received()) - outage; probes < 20 || probes > 54 {
			t.Errorf("got %d probes in 10 minutes, want at most two every 30 s", probes)
		}
		c.setHandler(nil)
		before := len(c.received())
		time.Sleep(31 * time.Second)
		c.receiver.mu.Lock()
		c.calls = c.calls[before:]
		c.receiver.mu.Unlock()
		for i := range accounts {
			want := seqRange(1, 10)
			if i == 0 {
				want = seqRange(1, 11)
			}
			if got := c.sequences(hubURL, ownership.Cliente(i+1)); !slices.Equal(got, want) {
				t.Errorf("account %d: got %v after the outage", i+1, got)
			}
		}
	})
}

// A short outage that hits many concurrent calls doesn't count as a long one.
func TestShortOutageRecoversQuickly(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		var accounts []*ownedAccount
		for id := range 200 {
			accounts = append(accounts, n.own(ownership.Cliente(id+1)))
		}
		n.addWebhook(0, hubURL, nil)
		c.setHandler(func(*call, context.Context) (int, []string) { return 0, nil })
		for _, o := range accounts {
			o.store("message", 0)
		}
		time.Sleep(time.Second)
		if tries := len(c.received()); tries > 200 {
			t.Errorf("got %d calls in a second to an unreachable endpoint, want at most 200", tries)
		}
		c.setHandler(nil)
		time.Sleep(3 * time.Second)
		for i := range accounts {
			if got := c.sequences(hubURL, ownership.Cliente(i+1)); len(got) == 0 {
				t.Fatalf("account %d got no call within 3 s of the recovery", i+1)
			}
		}
	})
}

// An endpoint may reject an event while it recovers from an outage. The calls during the outage don't count as
// attempts.
func TestOutageCallsAreNotAttempts(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		o := n.own(51)
		n.addWebhook(51, hubURL, nil)
		c.setHandler(func(*call, context.Context) (int, []string) {
			switch calls := len(c.received()); {
			case calls <= 4:
				return 503, nil
			case calls <= 8:
				return 404, nil
			}
			return 200, nil
		})
		e := o.store("message", 0)
		time.Sleep(5 * time.Minute)
		synctest.Wait()
		if letters, calls := c.letters, c.received(); len(letters) > 0 || len(calls) != 9 || calls[8].id != e.ID {
			t.Errorf("%d calls, dead letters %+v", len(calls), letters)
		}
	})
}

// One call in seven fails, as behind a receiver's load balancer. No event is delayed for long while others are
// accepted.
func TestFlakyEndpointDelaysEventsBriefly(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		var accounts []*ownedAccount
		for id := range 30 {
			accounts = append(accounts, n.own(ownership.Cliente(id+1)))
		}
		n.addWebhook(0, hubURL, nil)
		rng := rand.New(rand.NewPCG(1, 2))
		acceptedAt := make(map[string]time.Time)
		c.setHandler(func(call *call, _ context.Context) (int, []string) {
			c.receiver.mu.Lock()
			defer c.receiver.mu.Unlock()
			if rng.Float64() < 0.15 {
				return 503, nil
			}
			acceptedAt[call.id] = call.at
			return 200, nil
		})
		var events []account.Event
		for i := range volume(2_000, 10_000) {
			events = append(events, accounts[i%len(accounts)].store("message", 0))
			time.Sleep(20 * time.Millisecond)
		}
		time.Sleep(10 * time.Second)
		synctest.Wait()
		for _, e := range events {
			if at := acceptedAt[e.ID]; at.IsZero() || at.Sub(e.StoredAt) > 5*time.Second {
				t.Errorf("%s was stored at %v and accepted at %v", e.ID, e.StoredAt, at)
			}
		}
	})
}

// An endpoint accepts one account's events immediately, and another account's only at the fourth call. The pauses add
// up for the events behind them, so they must stay short. An event that is never accepted must still back off.
func TestFirstRetriesAreQuick(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		unlucky, lucky := n.own(51), n.own(52)
		n.addWebhook(0, hubURL, nil)
		const last = 11
		tries := make(map[int64]int)
		c.setHandler(func(call *call, _ context.Context) (int, []string) {
			if call.event.Cliente == 52 {
				return 200, nil
			}
			c.receiver.mu.Lock()
			defer c.receiver.mu.Unlock()
			if tries[call.event.Sequence]++; tries[call.event.Sequence] < 4 || call.event.Sequence == last {
				return 503, nil
			}
			return 200, nil
		})
		lucky.store("message", 0)
		time.Sleep(time.Millisecond)
		for range last {
			unlucky.store("message", 0)
		}
		others := func(d time.Duration) {
			for range d / (10 * time.Millisecond) {
				lucky.store("message", 0)
				time.Sleep(10 * time.Millisecond)
			}
			synctest.Wait()
		}
		if others(2 * time.Second); tries[last] == 0 {
			t.Errorf("the last event wasn't tried within 2 s; calls by sequence: %v", tries)
		}
		if others(time.Minute); tries[last] > 22 {
			t.Errorf("got %d calls in a minute for an event that is never accepted, want at most 22", tries[last])
		}
	})
}

// An endpoint that responds but keeps the body open gets events as fast as any other.
func TestOpenResponseBodyDoesNotDelayDelivery(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		o := n.own(51)
		n.addWebhook(51, hubURL, nil)
		c.endlessBodies = true
		for range 2 * maxDrains {
			o.store("message", 0)
		}
		time.Sleep(time.Millisecond)
		if got := c.sequences(hubURL, 51); !slices.Equal(got, seqRange(1, 2*maxDrains)) {
			t.Errorf("got %v", got)
		}
	})
}

func TestRetryAfterIsHonored(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		res, b := n.own(51), n.own(52)
		n.addWebhook(0, hubURL, nil)
		start := time.Now()
		c.setHandler(func(call *call, _ context.Context) (int, []string) {
			if call.at.Sub(start) < 7*time.Second {
				return 429, []string{"Retry-After", "7"}
			}
			return 200, nil
		})
		res.store("message", 0)
		time.Sleep(time.Second)
		b.store("message", 0)
		time.Sleep(9 * time.Second)
		calls := c.received()
		if len(calls) != 3 || calls[1].at.Sub(start) < 7*time.Second || calls[1].at.Sub(start) > 8*time.Second {
			t.Errorf("%d calls, the second after %v", len(calls), calls[1].at.Sub(start))
		}
	})
}

func TestEveryNodeCountsTheDisabledWebhooksOfTheCluster(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n, other := c.start(Timing{}), c.start(Timing{})
		defer n.stop()
		defer other.stop()
		o := n.own(51)
		n.addWebhook(51, hubURL, nil)
		c.setHandler(func(*call, context.Context) (int, []string) { return 410, nil })
		o.store("message", 0)
		time.Sleep(2 * refreshInterval)
		if n.countDisabled() != 1 || other.countDisabled() != 1 {
			t.Errorf("the owner counts %d disabled webhooks and another node %d, want 1", n.countDisabled(), other.countDisabled())
		}
	})
}

func TestStatusGoneDisablesWebhook(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n, other := c.start(Timing{}), c.start(Timing{})
		defer n.stop()
		defer other.stop()
		o, p := n.own(51), other.own(52)
		w := n.addWebhook(0, hubURL, nil)
		c.setHandler(func(*call, context.Context) (int, []string) { return 410, nil })
		o.store("message", 0)
		time.Sleep(2 * time.Second)
		p.store("message", 0)
		time.Sleep(time.Minute)
		if calls := len(c.received()); calls != 2 {
			t.Errorf("got %d calls to an endpoint that is gone, want one for each account", calls)
		}
		now, _ := n.service.Get(t.Context(), 0, w.ID)
		if now.Enabled || !strings.Contains(now.Reason, "410") || n.countDisabled() != 1 {
			t.Errorf("enabled %v, reason %q", now.Enabled, now.Reason)
		}
		c.setHandler(nil)
		if _, err := n.service.Change(t.Context(), 0, w.ID, func(w *account.Webhook) { w.Enabled, w.Reason = true, "" }); err != nil {
			t.Fatal(err)
		}
		time.Sleep(2 * time.Second)
		if len(c.received()) != 4 {
			t.Errorf("got %d calls, want 4: pending events must be delivered", len(c.received()))
		}
	})
}

// An undelivered event becomes a dead letter once it is too old, even while its endpoint isn't being tried.
func TestOldEventsAreDeadLetters(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{MaxAge: 20 * time.Second})
		defer n.stop()
		res, b := n.own(51), n.own(52)
		w := n.addWebhook(0, hubURL, nil)
		c.setHandler(func(*call, context.Context) (int, []string) { return 503, nil })
		res.store("message", 0)
		time.Sleep(5 * time.Second)
		b.store("message", 0)
		res.store("message", 0)
		for _, want := range []struct {
			after time.Duration
			dead  int
		}{{14 * time.Second, 0}, {2 * time.Second, 1}, {5 * time.Second, 3}} {
			time.Sleep(want.after)
			letters, _ := n.service.DeadLetters(t.Context(), 0, w.ID, 0, 10)
			if len(letters) != want.dead {
				t.Errorf("%d dead letters, want %d", len(letters), want.dead)
			}
		}
	})
}

// A new or resumed webhook may have events older than MaxAge. Each of them is tried before it can become a dead letter.
func TestOldEventsAreTried(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{MaxAge: time.Hour})
		defer n.stop()
		o := n.own(51)
		w := n.addWebhook(51, hubURL, func(w *account.Webhook) { w.Paused = true })
		for range 3 {
			o.store("message", 0)
		}
		time.Sleep(2 * time.Hour)
		if _, err := n.service.Change(t.Context(), 51, w.ID, func(w *account.Webhook) { w.Paused = false }); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute)
		synctest.Wait()
		if got := c.sequences(hubURL, 51); !slices.Equal(got, seqRange(1, 3)) || len(c.letters) > 0 {
			t.Errorf("got %v, dead letters %+v", got, c.letters)
		}
	})
}
