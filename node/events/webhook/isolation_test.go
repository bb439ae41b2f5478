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

func TestHangingTransientEventsDoNotBlockStoredOnes(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		o := n.own(51)
		n.addWebhook(51, hubURL, func(w *account.Webhook) { w.Events = []string{"*", "chat.presence"} })
		c.setHandler(func(call *call, ctx context.Context) (int, []string) {
			if call.event.Event == "chat.presence" {
				<-ctx.Done()
			}
			return 200, nil
		})
		for range 5 {
			o.Publish(account.Event{ID: "evt_presence", Name: "chat.presence", StoredAt: time.Now(), Payload: []byte(`{}`)})
			time.Sleep(time.Millisecond)
			e := o.store("message", 0)
			time.Sleep(time.Millisecond)
			if calls := c.received(); calls[len(calls)-1].id != e.ID {
				t.Errorf("%s was blocked by a presence event", e.ID)
			}
		}
	})
}

// Webhooks with the same URL fail independently: a Retry-After for one doesn't delay the other.
func TestWebhooksWithSameURLAreIndependent(t *testing.T) {
	for status, calls := range map[int]int{429: 1, 503: 1, 500: 2} { // after a 500, the next event shows whether the first is at fault
		withCluster(t, func(t *testing.T, c *cluster) {
			n := c.start(Timing{})
			defer n.stop()
			good, bad := n.own(51), n.own(52)
			n.addWebhook(51, hubURL, nil)
			n.addWebhook(52, hubURL, nil)
			c.setHandler(func(call *call, _ context.Context) (int, []string) {
				if call.event.Cliente == ownership.Cliente(52) {
					return status, []string{"Retry-After", "86400"}
				}
				return 200, nil
			})
			for range 10 {
				bad.store("message", 0)
				time.Sleep(time.Second)
				good.store("message", 0)
			}
			time.Sleep(time.Millisecond)
			if got := c.sequences(hubURL, 51); !slices.Equal(got, seqRange(1, 10)) {
				t.Errorf("status %d: account 51 got %v", status, got)
			}
			if got := c.sequences(hubURL, 52); len(got) != calls {
				t.Errorf("status %d: got %d calls despite Retry-After", status, len(got))
			}
		})
	}
}

func TestTimeoutIsPerWebhook(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		o := n.own(51)
		n.addWebhook(51, hubURL, nil)
		n.addWebhook(51, hubURL+"/3", func(w *account.Webhook) { w.Timeout = 3 })
		took := make(map[string]time.Duration)
		c.setHandler(func(call *call, ctx context.Context) (int, []string) {
			<-ctx.Done()
			c.receiver.mu.Lock()
			defer c.receiver.mu.Unlock()
			took[call.url] = time.Since(call.at)
			return 200, nil
		})
		o.store("message", 0)
		time.Sleep(time.Minute)
		synctest.Wait()
		if took[hubURL] != 15*time.Second || took[hubURL+"/3"] != 3*time.Second {
			t.Errorf("calls ended after %v", took)
		}
	})
}

// A webhook reports since when it has been failing and its endpoint's last response, until it accepts events again.
func TestFailureStatusIsReported(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer func() { n.stop() }()
		o := n.own(51)
		w := n.addWebhook(51, hubURL, nil)
		want := func(what string, since time.Time, response string) {
			t.Helper()
			now, err := n.service.Get(t.Context(), 51, w.ID)
			if err != nil || !now.FailingSince.Equal(since) || now.LastError != response {
				t.Errorf("%s: since %v: %q, %v", what, now.FailingSince, now.LastError, err)
			}
		}
		c.setHandler(func(*call, context.Context) (int, []string) { return 404, nil })
		start := time.Now()
		o.store("message", 0)
		time.Sleep(time.Minute)
		want("during the outage", start, "the endpoint returned 404")
		n.stop() // the next owner clears what this one has reported
		c.setHandler(nil)
		n = c.start(Timing{})
		time.Sleep(time.Second)
		n.own(51)
		time.Sleep(time.Minute)
		want("after the recovery", time.Time{}, "")
	})
}

// If an endpoint sends one account a Retry-After and then accepts another's event, only the first account stays paused.
func TestSuccessEndsRetryAfter(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		busy, slow, other := n.own(51), n.own(52), n.own(53)
		n.addWebhook(0, hubURL, nil)
		isFirst := true
		c.setHandler(func(call *call, _ context.Context) (int, []string) {
			if call.event.Cliente == 52 {
				time.Sleep(time.Second)
			} else if isFirst {
				isFirst = false
				return 429, []string{"Retry-After", "36000"}
			}
			return 200, nil
		})
		slow.store("message", 0)
		time.Sleep(time.Millisecond)
		busy.store("message", 0)
		time.Sleep(time.Millisecond)
		other.store("message", 0)
		time.Sleep(2 * time.Second)
		if got := c.sequences(hubURL, 53); len(got) != 1 {
			t.Errorf("got %d calls for account 53, want 1", len(got))
		}
		if got := c.sequences(hubURL, 51); len(got) != 1 {
			t.Errorf("got %d calls for paused account 51, want 1", len(got))
		}
		time.Sleep(10 * time.Hour)
		if got := c.sequences(hubURL, 51); len(got) != 2 {
			t.Errorf("got %d calls for account 51 after its pause, want 2", len(got))
		}
	})
}
