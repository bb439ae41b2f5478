package webhook

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// startRedriven returns a node with an account whose webhook has n dead letters, which have just been redriven.
func startRedriven(t *testing.T, c *cluster, n int, handler func(*call, context.Context) (int, []string)) (*node, account.Webhook) {
	t.Helper()
	node := c.start(Timing{MaxAge: time.Minute})
	o := node.own(51)
	w := node.addWebhook(51, hubURL, nil)
	c.setHandler(always(503))
	for range n {
		o.store("message", 0)
	}
	time.Sleep(5 * time.Minute)
	if synctest.Wait(); len(c.letters) != n {
		t.Fatalf("%d dead letters", len(c.letters))
	}
	c.setHandler(handler)
	if _, err := node.service.Redrive(t.Context(), 51, w.ID, ""); err != nil {
		t.Fatal(err)
	}
	return node, w
}

// Dead letters that are redriven while their endpoint is still down don't flood it.
func TestRedriveToADeadEndpoint(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n, _ := startRedriven(t, c, 500, func(*call, context.Context) (int, []string) { return 502, nil })
		defer n.stop()
		before := len(c.received())
		time.Sleep(time.Minute)
		if calls := len(c.received()) - before; calls < 10 || calls > 200 {
			t.Errorf("%d calls in a minute", calls)
		}
	})
}

// In a long redrive, each event's five minutes of retries start at its own first failure.
func TestRedrivenEventGetsFullRetryPeriod(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		failed := make(map[string]bool)
		n, _ := startRedriven(t, c, 500, func(call *call, _ context.Context) (int, []string) {
			time.Sleep(time.Second)
			if call.event.Sequence > 400 && !failed[call.id] {
				failed[call.id] = true
				return 500, nil
			}
			return 200, nil
		})
		defer n.stop()
		time.Sleep(time.Hour)
		if synctest.Wait(); len(c.letters) > 0 {
			t.Errorf("%d events are dead after a single failure", len(c.letters))
		}
	})
}

// A webhook stops counting as failing once its endpoint has accepted a redriven event.
func TestRedriveClearsFailureStatus(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n, w := startRedriven(t, c, 20, nil)
		defer n.stop()
		time.Sleep(10 * time.Second)
		now, err := n.service.Get(t.Context(), 51, w.ID)
		if err != nil || !now.FailingSince.IsZero() {
			t.Errorf("failing since %v: %q, %v", now.FailingSince, now.LastError, err)
		}
	})
}

// Loading many dead letters must be fast, because it holds a lock that all accounts of the node share.
func TestLoadManyDeadLetters(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		o := n.own(51)
		w := n.addWebhook(51, hubURL, nil)
		n.Dispatcher.mu.Lock()
		defer n.Dispatcher.mu.Unlock()
		l := o.openDeliveryLane(n.hooks.byID[w.ID])
		l.busy = true // no worker starts
		for i := range 100_000 {
			l.load(account.Delivery{Webhook: w.ID, Cliente: 51, Events: []int64{int64(i + 1)}}, l.hook, time.Now())
		}
		if first := l.ready[0]; first.Sequence() != 1 {
			t.Errorf("first deferred event = %+v, want sequence 1", first)
		}
		l.hook, l.ready = nil, nil
	})
}

// flakyStore is a store in which every third batch of a redrive fails, but not the first.
type flakyStore struct {
	*fakeStore
	calls int
}

func (f *flakyStore) Redrive(ctx context.Context, webhook string, cliente, after, upTo int64) (n int, last int64, err error) {
	if f.calls++; f.calls%3 == 0 {
		return 0, 0, errors.New("timeout")
	}
	time.Sleep(100 * time.Millisecond)
	return f.fakeStore.Redrive(ctx, webhook, cliente, after, upTo)
}

// A large redrive runs in batches, survives failures of the store, and continues after the caller has received a
// partial count.
func TestRedriveSurvivesStoreFailures(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n, w := startRedriven(t, c, 0, nil)
		defer n.stop()
		const all = 50 * redriveBatch
		for i := range int64(all) {
			c.letters = append(c.letters, account.Delivery{Number: i + 1, Webhook: w.ID, Cliente: 99, Events: []int64{i + 1}, State: "dead"})
		}
		n.service.DeadLetterStore = &flakyStore{fakeStore: c.fakeStore}
		got, err := n.service.Redrive(t.Context(), 51, w.ID, "")
		if err != nil || got == 0 || got == all {
			t.Errorf("Redrive = %d, %v, want a partial count", got, err)
		}
		time.Sleep(5 * time.Minute)
		synctest.Wait()
		for _, l := range c.letters {
			if !l.State.IsPending() {
				t.Fatalf("dead letter %d wasn't marked", l.Number)
			}
		}
	})
}

// A redrive that can't mark anything returns the error.
func TestRedriveFails(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n, w := startRedriven(t, c, 1, nil)
		defer n.stop()
		n.service.DeadLetterStore = &flakyStore{fakeStore: c.fakeStore, calls: 2}
		if got, err := n.service.Redrive(t.Context(), 51, w.ID, ""); err == nil || got != 0 {
			t.Errorf("Redrive = %d, %v, want 0 and an error", got, err)
		}
	})
}

// All dead letters are redelivered, even if there are more than one read returns, for one account or for many.
func TestRedriveDeliversAllBatches(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{MaxAge: time.Minute})
		defer n.stop()
		w := n.addWebhook(0, hubURL, nil)
		c.setHandler(always(503))
		for id := range ownership.Cliente(200) {
			o := n.own(id + 1)
			o.store("message", 0)
			for range 1000 * (1 - min(id, 1)) {
				o.store("message", 0)
			}
		}
		time.Sleep(5 * time.Minute)
		if synctest.Wait(); len(c.letters) != 1200 {
			t.Fatalf("%d dead letters", len(c.letters))
		}
		c.setHandler(nil)
		before := len(c.received())
		if got, err := n.service.Redrive(t.Context(), 0, w.ID, ""); err != nil || got != 1200 {
			t.Fatal(got, err)
		}
		time.Sleep(time.Minute)
		synctest.Wait()
		if calls := len(c.received()) - before; len(c.letters) > 0 || calls != 1200 {
			t.Errorf("got %d calls and %d remaining dead letters, want 1200 and 0", calls, len(c.letters))
		}
	})
}

// An account's dead letters for one webhook don't wait for those of another, whose endpoint is down.
func TestRedriveWaitsForNoOtherWebhook(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{MaxAge: time.Minute})
		defer n.stop()
		o := n.own(51)
		down, up := n.addWebhook(51, hubURL+"/down", nil), n.addWebhook(51, hubURL, nil)
		c.setHandler(always(503))
		const each = 3 * maxLoaded
		for range each {
			o.store("message", 0)
		}
		time.Sleep(5 * time.Minute)
		if synctest.Wait(); len(c.letters) != 2*each {
			t.Fatalf("%d dead letters", len(c.letters))
		}
		c.setHandler(func(call *call, _ context.Context) (int, []string) {
			if call.url == hubURL {
				return 200, nil
			}
			return 502, nil
		})
		for _, w := range []account.Webhook{down, up} {
			if _, err := n.service.Redrive(t.Context(), 51, w.ID, ""); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(time.Minute)
		if synctest.Wait(); len(c.letters) != each {
			t.Errorf("%d dead letters are left, want the %d of the endpoint that is down", len(c.letters), each)
		}
	})
}

// floodedStore is a store in which new dead letters arrive faster than they are marked.
type floodedStore struct {
	*fakeStore
	calls int
}

func (f *floodedStore) Redrive(ctx context.Context, webhook string, cliente, after, upTo int64) (n int, last int64, err error) {
	f.calls++
	f.mu.Lock()
	for range 2 * redriveBatch * (1 - f.calls/1000) { // bounded, so that a failing test ends
		f.number++
		f.letters = append(f.letters, account.Delivery{Number: f.number, Webhook: webhook, Cliente: 99, Events: []int64{f.number}, State: "dead"})
	}
	f.mu.Unlock()
	time.Sleep(100 * time.Millisecond)
	return f.fakeStore.Redrive(ctx, webhook, cliente, after, upTo)
}

// A redrive ends even if new dead letters keep arriving, and the owners start redelivery before that.
func TestRedriveDuringAFlood(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n, w := startRedriven(t, c, 0, nil)
		defer n.stop()
		const batches = 5 * redriveNotifyBatches
		for i := range int64(batches * redriveBatch) {
			c.letters = append(c.letters, account.Delivery{Number: i + 1, Webhook: w.ID, Cliente: 99, Events: []int64{i + 1}, State: "dead"})
		}
		c.number = batches * redriveBatch
		store := &floodedStore{fakeStore: c.fakeStore}
		n.service.DeadLetterStore = store
		if _, err := n.service.Redrive(t.Context(), 51, w.ID, ""); err != nil {
			t.Fatal(err)
		}
		if now, err := c.fakeStore.Webhook(t.Context(), w.ID); err != nil || now.RedrivenAt.Equal(w.RedrivenAt) {
			t.Errorf("the owners weren't notified within %v: %v", redriveWait, err)
		}
		time.Sleep(time.Minute)
		if synctest.Wait(); store.calls != batches+1 {
			t.Errorf("%d calls for %d batches", store.calls, batches)
		}
	})
}
