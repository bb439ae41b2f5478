package webhook

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// neighbor is the account that must not notice what the others do.
const neighbor ownership.Cliente = 1000

// seedWebhooks stores n webhooks for an account, before any node has started. A "%d" in url makes their URLs differ.
func (c *cluster) seedWebhooks(id ownership.Cliente, n int, url string) {
	for range n {
		number := fmt.Sprint(len(c.webhooks))
		c.webhooks["wh_"+number] = account.Webhook{ID: "wh_" + number, Cliente: int64(id), URL: strings.ReplaceAll(url, "%d", number),
			Events: []string{"*"}, Signature: "none", Format: "event", Media: "link", Enabled: true}
	}
}

// ownAll owns the accounts 1 to count, and waits until the node has their webhooks.
func (n *node) ownAll(count int) (accounts []*ownedAccount) {
	for id := range ownership.Cliente(count) {
		accounts = append(accounts, n.own(id+1))
	}
	time.Sleep(time.Second)
	return accounts
}

// hangExcept makes every call hang unless isServed is true for it. It returns the number of calls that are hanging.
func (c *cluster) hangExcept(isServed func(*call) bool) *atomic.Int64 {
	hanging := new(atomic.Int64)
	c.setHandler(func(call *call, ctx context.Context) (int, []string) {
		if !isServed(call) {
			hanging.Add(1)
			defer hanging.Add(-1)
			<-ctx.Done()
		}
		return 200, nil
	})
	return hanging
}

func isNeighbors(c *call) bool { return c.event.Cliente == neighbor }

func TestHangingWebhooksDoNotDelayOtherAccounts(t *testing.T) {
	const operatorURL = "https://operator.example/"
	for _, row := range []struct {
		name               string
		accounts, webhooks int
		url                string
	}{
		{"one account with webhooks from before the limit", 1, 600, "https://slow.example/%d"},
		{"many accounts", 20, 40, "https://slow.example/%d"},
		{"the neighbor's own URL", 4, 100, hubURL},
	} {
		test := func(t *testing.T, c *cluster) {
			for id := range ownership.Cliente(row.accounts) {
				c.seedWebhooks(id+1, row.webhooks, row.url)
			}
			c.seedWebhooks(neighbor, 1, hubURL)
			c.seedWebhooks(0, 1, operatorURL)
			hanging := c.hangExcept(func(c *call) bool { return isNeighbors(c) || c.url == operatorURL })
			n := c.start(Timing{})
			defer n.stop()
			other := n.own(neighbor)
			hostile := n.ownAll(row.accounts)
			for range 2 { // the second event finds every slot taken that its account can get
				for _, o := range hostile {
					o.store("message", 0)
					synctest.Wait()
				}
			}
			before := hanging.Load()
			for range 3 {
				other.store("message", 0)
			}
			synctest.Wait()
			for _, url := range []string{hubURL, operatorURL} {
				if got := c.sequences(url, neighbor); !slices.Equal(got, seqRange(1, 3)) {
					t.Errorf("%s got the neighbor's events %v, want all 3", url, got)
				}
			}
			if now := hanging.Load(); before < 48 || now != before {
				t.Errorf("%d calls hung before the neighbor's events and %d after them, want the same 48 or more", before, now)
			}
		}
		t.Run(row.name, func(t *testing.T) { withCluster(t, test) })
	}
}

func TestSingleUserKeepsItsConcurrency(t *testing.T) {
	t.Run("one account", func(t *testing.T) {
		withCluster(t, func(t *testing.T, c *cluster) {
			c.seedWebhooks(1, 100, hubURL+"/%d")
			hanging := c.hangExcept(isNeighbors)
			n := c.start(Timing{})
			defer n.stop()
			n.ownAll(1)[0].store("message", 0)
			if synctest.Wait(); hanging.Load() != 100 {
				t.Errorf("got %d concurrent calls, want one for each of the 100 webhooks", hanging.Load())
			}
		})
	})
	t.Run("one webhook for all accounts", func(t *testing.T) {
		withCluster(t, func(t *testing.T, c *cluster) {
			c.seedWebhooks(0, 1, hubURL)
			hanging := c.hangExcept(func(c *call) bool { return c.event.Sequence == 1 }) // successes raise the endpoint's limit
			n := c.start(Timing{})
			defer n.stop()
			accounts := n.ownAll(2 * n.maxCalls)
			for _, o := range accounts {
				for _, sequence := range seqRange(1, 2) {
					c.logs[o.id] = append(c.logs[o.id], account.Event{Sequence: sequence, Name: "message", Payload: []byte("0")})
				}
			}
			n.Dispatcher.mu.Lock() // all backlogs open at once, because an idle endpoint would start at a low limit again
			for _, o := range accounts {
				o.advance(2, nil)
			}
			n.Dispatcher.mu.Unlock()
			if synctest.Wait(); hanging.Load() != int64(n.maxCalls) {
				t.Errorf("got %d concurrent calls, want %d", hanging.Load(), n.maxCalls)
			}
		})
	})
}

// hangingLog is a log whose reads never return.
type hangingLog struct{ reads *atomic.Int64 }

func (l hangingLog) Events(ctx context.Context, _ int64, _ int) ([]account.Event, error) {
	l.reads.Add(1)
	<-ctx.Done()
	return nil, ctx.Err()
}

func TestSlowReadsDoNotDelayOtherAccounts(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		c.seedWebhooks(1, 20, hubURL+"/%d")
		c.seedWebhooks(neighbor, 1, hubURL)
		c.logs[neighbor] = []account.Event{{Sequence: 1, Name: "message", Payload: []byte("0")}}
		n := c.start(Timing{})
		defer n.stop()
		slow, reads := n.ownAll(1)[0], new(atomic.Int64)
		slow.log = hangingLog{reads}
		slow.Advance(1)
		n.own(neighbor)
		time.Sleep(time.Second)
		if got := c.sequences(hubURL, neighbor); len(got) != 1 || reads.Load() == 0 {
			t.Errorf("the neighbor got %d events while %d reads hung, want 1", len(got), reads.Load())
		}
	})
}

func TestQueuedEventsLeaveMemoryForOtherAccounts(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		c.seedWebhooks(1, 100, hubURL+"/%d")
		c.seedWebhooks(neighbor, 1, hubURL)
		c.hangExcept(isNeighbors)
		n := c.start(Timing{})
		defer n.stop()
		other, text := n.own(neighbor), strings.Repeat("x", 2000)
		hostile := n.ownAll(1)[0]
		for range maxBatch {
			hostile.store("message", text)
			synctest.Wait()
		}
		before := c.reads
		other.store("message", text)
		synctest.Wait()
		if got := c.sequences(hubURL, neighbor); len(got) != 1 || c.reads != before {
			t.Errorf("the neighbor got %d events with %d reads of the log, want 1 from memory", len(got), c.reads-before)
		}
	})
}

// countingLog counts the events that are read from a log.
type countingLog struct {
	accountLog
	events *atomic.Int64
}

func (l countingLog) Events(ctx context.Context, after int64, limit int) ([]account.Event, error) {
	batch, err := l.accountLog.Events(ctx, after, limit)
	l.events.Add(int64(len(batch)))
	return batch, err
}

// A worker keeps its batch in memory while a call hangs, and hundreds of workers may hang.
func TestLongEventsAreReadInSmallBatches(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		const count = 24
		c.seedWebhooks(1, 1, hubURL)
		long := []byte(`"` + strings.Repeat("x", 130<<10) + `"`)
		c.hangExcept(isNeighbors)
		n := c.start(Timing{})
		defer n.stop()
		o, read := n.ownAll(1)[0], new(atomic.Int64)
		for _, sequence := range seqRange(1, count) {
			c.logs[1] = append(c.logs[1], account.Event{Sequence: sequence, Name: "message", StoredAt: time.Now(), Payload: long})
		}
		o.log = countingLog{accountLog{c.fakeStore, 1}, read}
		o.Advance(count)
		if synctest.Wait(); read.Load() > 4 {
			t.Errorf("%d events were read for the first call, want at most 4", read.Load())
		}
		c.setHandler(nil)
		time.Sleep(time.Minute)
		got := c.sequences(hubURL, 1)
		if slices.Sort(got); !slices.Equal(slices.Compact(got), seqRange(1, count)) || read.Load() > 3*count {
			t.Errorf("got events %v after reading %d, want all %d", got, read.Load(), count)
		}
	})
}

func TestHangingTestEventsLeaveRoomForOtherAccounts(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		c.seedWebhooks(1, 1, hubURL)
		c.seedWebhooks(neighbor, 1, hubURL)
		hanging := c.hangExcept(isNeighbors)
		n := c.start(Timing{})
		defer n.stop()
		var rejected atomic.Int64
		for range 2 * maxTests {
			go func() {
				if _, err := n.service.Test(t.Context(), 1, "wh_0", ""); errors.Is(err, account.ErrTooManyTests) {
					rejected.Add(1)
				}
			}()
		}
		time.Sleep(2 * testWait)
		if attempt, err := n.service.Test(t.Context(), neighbor, "wh_1", ""); err != nil || attempt.Status != 200 {
			t.Errorf("the neighbor's test: got %+v, %v", attempt, err)
		}
		if got := hanging.Load(); got != maxTests*3/4 || got+rejected.Load() != 2*maxTests {
			t.Errorf("%d tests hang and %d were rejected, want %d and the rest", got, rejected.Load(), maxTests*3/4)
		}
	})
}
