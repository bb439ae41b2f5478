package webhook

import (
	"context"
	"errors"
	"slices"
	"testing"
	"time"

	"session-manager/node/account"
)

func (o *ownedAccount) setSuspended(t *testing.T, suspended bool) {
	o.fakeStore.mu.Lock()
	for id, w := range o.fakeStore.webhooks {
		w.Suspended = suspended && w.Cliente == int64(o.id)
		o.fakeStore.webhooks[id] = w
	}
	o.fakeStore.mu.Unlock()

	if err := o.ApplySuspension(t.Context(), func() bool { return suspended }); err != nil {
		t.Fatal(err)
	}
}

func TestRetriesAndBurstsWaitDuringASuspension(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{MaxAge: time.Hour})
		defer n.stop()
		o := n.own(1)
		w := n.addWebhook(1, hubURL, func(w *account.Webhook) { w.MaxAttempts = 2 })
		n.addWebhook(1, botURL, asBot)

		c.setHandler(func(*call, context.Context) (int, []string) { return 500, nil })
		o.write("111@s.whatsapp.net", "before")
		time.Sleep(minRetryPause / 2)
		o.setSuspended(t, true)
		o.write("111@s.whatsapp.net", "during")
		time.Sleep(time.Hour)
		o.release()
		o = n.own(1)
		time.Sleep(time.Hour)
		if _, err := n.service.Test(t.Context(), 1, w.ID, ""); !errors.Is(err, account.ErrAccountSuspended) || len(c.received()) != 1 {
			t.Fatalf("got %d calls and the test's error %v, want only the call before the suspension", len(c.received()), err)
		}

		c.setHandler(nil)
		o.setSuspended(t, false)
		time.Sleep(time.Hour)
		for _, got := range [][]int64{c.sequences(hubURL, 1)[1:], c.sequences(botURL, 1)} {
			if slices.Sort(got); !slices.Equal(got, []int64{1, 2}) {
				t.Errorf("after the suspension: got %v, want [1 2]", got)
			}
		}
	})
}

func TestFlushWaitsOnlyWhileDeliveryIsPossible(t *testing.T) {
	for status, want := range map[int]time.Duration{200: time.Second, 410: time.Second, 503: flushTimeout} {
		withCluster(t, func(t *testing.T, c *cluster) {
			n := c.start(Timing{})
			defer n.stop()
			n.addWebhook(0, hubURL, nil)
			c.setHandler(func(*call, context.Context) (int, []string) {
				time.Sleep(time.Second)
				return status, nil
			})

			n.own(2)
			o := n.own(1) // its cursors aren't read yet
			o.store(account.EventStatus, 0)
			start := time.Now()
			o.Flush(t.Context())
			if got := time.Since(start).Round(time.Second); got != want {
				t.Errorf("status %d: waited %v, want %v", status, got, want)
			}
		})
	}
}
