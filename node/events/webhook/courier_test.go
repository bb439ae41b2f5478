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

func numbers(from, to int64) (list []int64) {
	for n := from; n <= to; n++ {
		list = append(list, n)
	}
	return list
}

func TestEventsGoOutInOrder(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		a, b := n.own(51), n.own(52)
		a.store("message", 0) // stored before the webhook exists
		n.webhook(0, hubURL, nil)
		n.webhook(51, hubURL+"/51", nil)
		for range 100 {
			a.store("message", "x")
			b.store("message", "x")
		}
		time.Sleep(time.Second)
		if got := c.sequences(hubURL, 51); !slices.Equal(got, numbers(2, 101)) {
			t.Errorf("the webhook of all got %v of 51", got)
		}
		if got := c.sequences(hubURL, 52); !slices.Equal(got, numbers(1, 100)) {
			t.Errorf("the webhook of all got %v of 52", got)
		}
		if got := c.sequences(hubURL+"/51", 51); !slices.Equal(got, numbers(2, 101)) {
			t.Errorf("the webhook of 51 got %v", got)
		}
		if got := c.sequences(hubURL+"/51", 52); got != nil {
			t.Errorf("the webhook of 51 got %v of 52", got)
		}
	})
}

func TestNobodyWaitsForAnother(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		slow, quick := n.own(51), n.own(52)
		n.webhook(0, hubURL, nil)
		n.webhook(0, hubURL+"/other", nil)
		c.set(func(call *call, ctx context.Context) (int, []string) {
			if call.event.Cliente == 51 && call.url == hubURL {
				<-ctx.Done()
			}
			return 200, nil
		})
		for range 5 {
			slow.store("message", 0)
			quick.store("message", 0)
		}
		time.Sleep(50 * time.Millisecond)
		if got := c.sequences(hubURL, 51); len(got) != 1 {
			t.Errorf("%d events of the slow cliente are under way at once", len(got))
		}
		for name, got := range map[string][]int64{
			"another cliente": c.sequences(hubURL, 52), "another endpoint": c.sequences(hubURL+"/other", 51),
		} {
			if len(got) != 5 {
				t.Errorf("%s got %d of 5 events while one hangs", name, len(got))
			}
		}
	})
}

// A planned move repeats no event. A crash loses none and repeats those of the last 100 ms.
func TestOwnersMove(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n, next := c.start(Timing{}), c.start(Timing{})
		defer next.stop()
		o := n.own(51)
		n.webhook(0, hubURL, nil)
		c.set(func(*call, context.Context) (int, []string) { time.Sleep(10 * time.Millisecond); return 200, nil })
		for range 100 {
			o.store("message", 0)
		}
		time.Sleep(255 * time.Millisecond)
		o.release()
		o = next.own(51)
		time.Sleep(2 * time.Second)
		if got := c.sequences(hubURL, 51); !slices.Equal(got, numbers(1, 100)) {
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
			t.Errorf("%d events were repeated", repeated)
		}
		slices.Sort(got)
		if !slices.Equal(slices.Compact(got), numbers(1, 200)) {
			t.Errorf("got %v", got)
		}
		n.stop()
	})
}

// Releasing an account takes no time when nothing is in flight, and is bounded when the endpoint or the store hangs.
func TestMoveIsNotHeldUp(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		n.webhook(0, hubURL, nil)
		for _, row := range []struct {
			name   string
			hangs  bool
			err    error
			stores int
			want   time.Duration
		}{
			{"idle", false, nil, 0, 0},
			{"all is delivered", false, nil, 3, 0},
			{"the endpoint hangs", true, nil, 3, finishTimeout},
			{"the store is away", false, fmt.Errorf("no database"), 3, 2 * finishTimeout},
		} {
			c.set(func(_ *call, ctx context.Context) (int, []string) {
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
			begun := time.Now()
			o.release()
			if took := time.Since(begun); took != row.want {
				t.Errorf("%s: it took %v, want %v", row.name, took, row.want)
			}
		}
	})
}

// After losing the account, a node delivers nothing more and moves no cursor.
func TestStaleOwnerIsSilent(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		o := n.own(51)
		n.webhook(0, hubURL, nil)
		o.hold.End(ownership.ErrFenced)
		time.Sleep(time.Millisecond)
		o.store("message", 0)
		time.Sleep(time.Minute)
		if len(c.got()) > 0 {
			t.Error("a stale owner delivers")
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
		w := n.webhook(51, hubURL, nil)
		pause := func(paused bool) {
			if _, err := n.desk.Change(t.Context(), 51, w.ID, func(w *account.Webhook) { w.Paused = paused }); err != nil {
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
			t.Errorf("%d events while it is paused", len(got))
		}
		pause(false)
		if got := c.sequences(hubURL, 51); !slices.Equal(got, numbers(1, 201)) {
			t.Errorf("got %v", got)
		}
	})
}

// Ten thousand accounts without undelivered events use no backlog, no endpoint and no store calls.
func TestIdleClientesCostNothing(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		n.webhook(0, hubURL, func(w *account.Webhook) { w.Events = []string{"message"} })
		var clientes []*owned
		for id := range 10_000 {
			clientes = append(clientes, n.own(ownership.Cliente(id+1)))
		}
		time.Sleep(time.Second)
		for _, o := range clientes {
			o.store("message", 0)
			o.store("message.ack", 0)
		}
		time.Sleep(time.Minute)
		if len(c.got()) != 10_000 {
			t.Errorf("%d calls", len(c.got()))
		}
		n.Courier.mu.Lock()
		backlogs, endpoints, queued := 0, len(n.endpoints), n.queued
		for p := range n.posts {
			backlogs += len(p.backlogs)
		}
		n.Courier.mu.Unlock()
		if backlogs != 0 || endpoints != 0 || queued != 0 {
			t.Errorf("%d lanes, %d endpoints and %d bytes are left", backlogs, endpoints, queued)
		}
		c.fakeStore.mu.Lock()
		defer c.fakeStore.mu.Unlock()
		if c.writes > 10 {
			t.Errorf("%d statements for the cursors of one moment", c.writes)
		}
	})
}

// Transient events are sent once to the webhooks that name them, even before the cursors of a new account are known.
func TestPassingEvents(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		n.webhook(0, hubURL, nil)
		n.webhook(0, hubURL+"/qr", func(w *account.Webhook) { w.Events = []string{"session.qr"} })
		c.set(func(*call, context.Context) (int, []string) { return 500, nil })
		o := n.own(51)
		o.Publish(account.Event{ID: "evt_qr", Name: "session.qr", StoredAt: time.Now(), Payload: []byte(`{}`)})
		time.Sleep(time.Minute)
		calls := c.got()
		if len(calls) != 1 || calls[0].url != hubURL+"/qr" || !strings.Contains(string(calls[0].body), `"sequence":null`) {
			t.Errorf("calls %+v", calls)
		}
	})
}

// While the store is unavailable, the owner repeats no delivery. It stores all cursors once the store is back.
func TestStoreIsAway(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		o := n.own(51)
		w := n.webhook(51, hubURL, nil)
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
		if got := c.sequences(hubURL, 51); !slices.Equal(got, numbers(1, 30)) {
			t.Errorf("got %v", got)
		}
		synctest.Wait()
		if at := c.cursors[51][w.ID]; at != 30 {
			t.Errorf("the cursor is at %d", at)
		}
	})
}
