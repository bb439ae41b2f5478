package webhook

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

const hubURL = "https://hub.example/events"

func seqRange(from, to int64) (list []int64) {
	for n := from; n <= to; n++ {
		list = append(list, n)
	}
	return list
}

func TestEventsAreDeliveredInOrder(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		res, b := n.own(51), n.own(52)
		res.store("message", 0) // stored before the webhook exists
		n.addWebhook(0, hubURL, nil)
		n.addWebhook(51, hubURL+"/51", nil)
		for range 100 {
			res.store("message", "x")
			b.store("message", "x")
		}
		time.Sleep(time.Second)
		if got := c.sequences(hubURL, 51); !slices.Equal(got, seqRange(2, 101)) {
			t.Errorf("global webhook, account 51: got %v", got)
		}
		if got := c.sequences(hubURL, 52); !slices.Equal(got, seqRange(1, 100)) {
			t.Errorf("global webhook, account 52: got %v", got)
		}
		if got := c.sequences(hubURL+"/51", 51); !slices.Equal(got, seqRange(2, 101)) {
			t.Errorf("webhook of account 51: got %v", got)
		}
		if got := c.sequences(hubURL+"/51", 52); got != nil {
			t.Errorf("webhook of account 51 got events %v of account 52", got)
		}
	})
}

func TestHangingCallDoesNotBlockOthers(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		slow, fast := n.own(51), n.own(52)
		n.addWebhook(0, hubURL, nil)
		n.addWebhook(0, hubURL+"/other", nil)
		c.setHandler(func(call *call, ctx context.Context) (int, []string) {
			if call.event.Cliente == 51 && call.url == hubURL {
				<-ctx.Done()
			}
			return 200, nil
		})
		for range 5 {
			slow.store("message", 0)
			fast.store("message", 0)
		}
		time.Sleep(50 * time.Millisecond)
		if got := c.sequences(hubURL, 51); len(got) != 1 {
			t.Errorf("got %d events of the slow account in flight, want 1", len(got))
		}
		for name, got := range map[string][]int64{
			"another account": c.sequences(hubURL, 52), "another endpoint": c.sequences(hubURL+"/other", 51),
		} {
			if len(got) != 5 {
				t.Errorf("%s got %d of 5 events while one hangs", name, len(got))
			}
		}
	})
}

// A planned move repeats no event. A crash loses none and repeats those of the last 100 ms.
func TestDeliveryContinuesAtNextOwner(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n, next := c.start(Timing{}), c.start(Timing{})
		defer next.stop()
		o := n.own(51)
		n.addWebhook(0, hubURL, nil)
		c.setHandler(func(*call, context.Context) (int, []string) { time.Sleep(10 * time.Millisecond); return 200, nil })
		for range 100 {
			o.store("message", 0)
		}
		time.Sleep(255 * time.Millisecond)
		o.release()
		o = next.own(51)
		time.Sleep(2 * time.Second)
		if got := c.sequences(hubURL, 51); !slices.Equal(got, seqRange(1, 100)) {
			t.Errorf("got %v", got)
		}

		for range 100 {
			o.store("message", 0)
		}
		time.Sleep(255 * time.Millisecond)
		next.stop()
		last := c.start(Timing{})
		defer last.stop()
		last.own(51)
		time.Sleep(2 * time.Second)
		got := c.sequences(hubURL, 51)
		if repeated := len(got) - 200; repeated < 1 || repeated > 12 {
			t.Errorf("got %d repeated events, want 1 to 12", repeated)
		}
		slices.Sort(got)
		if !slices.Equal(slices.Compact(got), seqRange(1, 200)) {
			t.Errorf("got %v", got)
		}
		n.stop()
	})
}

// Releasing an account takes no time when nothing is in flight, and is bounded when the endpoint or the store hangs.
func TestReleaseTimeIsBounded(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		n.addWebhook(0, hubURL, nil)
		for _, row := range []struct {
			name   string
			hangs  bool
			err    error
			stores int
			want   time.Duration
		}{
			{"idle", false, nil, 0, 0},
			{"everything delivered", false, nil, 3, 0},
			{"the endpoint hangs", true, nil, 3, finishTimeout},
			{"the store is down", false, fmt.Errorf("no database"), 3, 2 * finishTimeout},
		} {
			c.setHandler(func(_ *call, ctx context.Context) (int, []string) {
				if row.hangs {
					<-ctx.Done()
				}
				return 200, nil
			})
			o := n.own(51)
			time.Sleep(time.Second)
			c.fakeStore.mu.Lock()
			c.err = row.err
			c.fakeStore.mu.Unlock()
			for range row.stores {
				o.store("message", 0)
			}
			synctest.Wait()
			start := time.Now()
			o.release()
			if took := time.Since(start); took != row.want {
				t.Errorf("%s: release took %v, want %v", row.name, took, row.want)
			}
		}
	})
}

// After losing the account, a node delivers nothing more and moves no cursor.
func TestStaleOwnerDeliversNothing(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		o := n.own(51)
		n.addWebhook(0, hubURL, nil)
		o.hold.End(ownership.ErrFenced)
		time.Sleep(time.Millisecond)
		o.store("message", 0)
		time.Sleep(time.Minute)
		if len(c.received()) > 0 {
			t.Error("a stale owner delivered an event")
		}
		done := make(chan struct{})
		o.AfterDone(func() { close(done) })
		<-done
	})
}

func TestPausedEventsWait(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		o := n.own(51)
		w := n.addWebhook(51, hubURL, nil)
		pause := func(paused bool) {
			if _, err := n.service.Change(t.Context(), 51, w.ID, func(w *account.Webhook) { w.Paused = paused }); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Second)
		}
		o.store("message", 0)
		time.Sleep(time.Second)
		pause(true)
		for range 200 {
			o.store("message", 0)
		}
		time.Sleep(time.Minute)
		if got := c.sequences(hubURL, 51); len(got) != 1 {
			t.Errorf("got %d events while paused, want only the one from before", len(got))
		}
		pause(false)
		if got := c.sequences(hubURL, 51); !slices.Equal(got, seqRange(1, 201)) {
			t.Errorf("got %v", got)
		}
	})
}

// Thousands of accounts without undelivered events use no backlog, no endpoint and no store calls.
func TestIdleAccountsUseNoResources(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		n.addWebhook(0, hubURL, func(w *account.Webhook) { w.Events = []string{"message"} })
		var accounts []*ownedAccount
		for id := range volume(2*maxWrites, 10_000) {
			accounts = append(accounts, n.own(ownership.Cliente(id+1)))
		}
		time.Sleep(time.Second)
		for _, o := range accounts {
			o.store("message", 0)
			o.store("message.ack", 0)
		}
		time.Sleep(time.Minute)
		if len(c.received()) != len(accounts) {
			t.Errorf("got %d calls, want one per account", len(c.received()))
		}
		n.Dispatcher.mu.Lock()
		backlogs, endpoints, queued := 0, len(n.endpoints)+len(n.urlPools), n.pools.queuedBytes.InUse()
		for p := range n.queues {
			backlogs += len(p.lanes)
		}
		n.Dispatcher.mu.Unlock()
		if backlogs != 0 || endpoints != 0 || queued != 0 {
			t.Errorf("%d backlogs, %d endpoints and %d queued bytes remain, want none", backlogs, endpoints, queued)
		}
		c.fakeStore.mu.Lock()
		defer c.fakeStore.mu.Unlock()
		if c.writes > len(accounts)/1000 {
			t.Errorf("got %d cursor writes, want at most one per 1,000 accounts", c.writes)
		}
	})
}

// Transient events are sent once to the webhooks that name them, even before the cursors of a new account are known.
func TestTransientEventsAreSentOnce(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		n.addWebhook(0, hubURL, nil)
		n.addWebhook(0, hubURL+"/qr", func(w *account.Webhook) { w.Events = []string{"session.qr"} })
		c.setHandler(func(*call, context.Context) (int, []string) { return 500, nil })
		o := n.own(51)
		o.Publish(account.Event{ID: "evt_qr", Name: "session.qr", StoredAt: time.Now(), Payload: []byte(`{}`)})
		time.Sleep(time.Minute)
		calls := c.received()
		if len(calls) != 1 || calls[0].url != hubURL+"/qr" || !strings.Contains(string(calls[0].body), `"sequence":null`) {
			t.Errorf("calls %+v", calls)
		}
	})
}

// While the store is unavailable, the owner repeats no delivery. It stores all cursors once the store is back.
func TestStoreOutageRepeatsNoDelivery(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		o := n.own(51)
		w := n.addWebhook(51, hubURL, nil)
		fail := func(err error) {
			c.fakeStore.mu.Lock()
			defer c.fakeStore.mu.Unlock()
			c.err = err
		}
		fail(fmt.Errorf("no database"))
		for range 30 {
			o.store("message", 0)
		}
		time.Sleep(10 * time.Second)
		fail(nil)
		time.Sleep(3 * time.Second)
		if got := c.sequences(hubURL, 51); !slices.Equal(got, seqRange(1, 30)) {
			t.Errorf("got %v", got)
		}
		synctest.Wait()
		if at := c.cursors[51][w.ID]; at != 30 {
			t.Errorf("cursor = %d, want 30", at)
		}
	})
}
