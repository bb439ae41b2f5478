package webhook

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"session-manager/node/account"
)

// Several bad events in a row, as when a customer repeats a message, delay the account's later events only for a
// limited time.
func TestBadEventsInARow(t *testing.T) {
	for _, row := range []struct {
		status int
		bad    int64
		within time.Duration
	}{{503, 2, time.Second}, {503, 5, 5 * time.Second}, {503, 20, 10 * time.Minute}, {500, 2, 2 * time.Second}, {500, 20, 2 * time.Second}} {
		bad, within := row.bad, row.within
		t.Run(fmt.Sprint(row), func(t *testing.T) {
			withCluster(t, func(t *testing.T, c *cluster) {
				n := c.start(Timing{})
				defer n.stop()
				o := n.own(51)
				n.addWebhook(51, hubURL, nil)
				c.setHandler(func(call *call, _ context.Context) (int, []string) {
					if call.event.Sequence <= bad {
						return row.status, nil
					}
					return 200, nil
				})
				for range bad + 3 {
					o.store("message", 0)
				}
				time.Sleep(within)
				got := slices.DeleteFunc(c.sequences(hubURL, 51), func(n int64) bool { return n <= bad })
				if !slices.Equal(got, seqRange(bad+1, bad+3)) {
					t.Fatalf("good events delivered after %v: %v", within, got)
				}
				time.Sleep(10 * time.Minute)
				if dead := c.countDead(); dead != int(bad) {
					t.Errorf("got %d dead letters, want one per bad event", dead)
				}
			})
		})
	}
}

// An endpoint that recovers during a probe receives at most one event out of order.
func TestRecoveryDuringProbe(t *testing.T) {
	for failures := 1; failures < 40; failures += 3 {
		withCluster(t, func(t *testing.T, c *cluster) {
			n := c.start(Timing{})
			defer n.stop()
			o := n.own(51)
			n.addWebhook(51, hubURL, nil)
			var accepted []int64
			c.setHandler(func(call *call, _ context.Context) (int, []string) {
				if len(c.received()) <= failures {
					return 503, nil
				}
				if !slices.Contains(accepted, call.event.Sequence) {
					accepted = append(accepted, call.event.Sequence)
				}
				return 200, nil
			})
			for range 50 {
				o.store("message", 0)
			}
			time.Sleep(10 * time.Minute)
			synctest.Wait()
			late := 0
			for i := range len(accepted) - 1 {
				if accepted[i] > accepted[i+1] {
					late++
				}
			}
			if len(accepted) != 50 || late > 1 || len(c.letters) > 0 {
				t.Errorf("recovery after %d calls: accepted %v, dead letters %+v", failures, accepted, c.letters)
			}
		})
	}
}

// If a bad event has no successor, the log is searched once, not at each retry.
func TestProbeSearchesLogOnce(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		o := n.own(51)
		n.addWebhook(51, hubURL, func(w *account.Webhook) { w.Events = []string{"message"} })
		c.setHandler(rejectEvent(1, 503))
		o.store("message", 0)
		for range 100 * maxBatch {
			o.store("message.ack", 0)
		}
		time.Sleep(time.Minute)
		c.fakeStore.mu.Lock()
		before := c.reads
		c.fakeStore.mu.Unlock()
		time.Sleep(time.Hour)
		c.fakeStore.mu.Lock()
		defer c.fakeStore.mu.Unlock()
		if reads := c.reads - before; reads > 200 {
			t.Errorf("got %d log reads in an hour, want at most 200", reads)
		}
	})
}

func TestProbeSkipsAChatWhoseBotIsPaused(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		c.botPauses = map[string]time.Time{"ben": time.Now().Add(time.Hour)}
		n := c.start(Timing{})
		defer n.stop()
		o := n.own(51)
		n.addWebhook(51, botURL, func(w *account.Webhook) { w.UnlessBotPaused = true })
		c.setHandler(rejectEvent(1, 503))

		for _, person := range []string{"ana", "ben", "eva"} {
			o.write(person, "hola")
		}
		time.Sleep(time.Minute)

		if got := c.sequences(botURL, 51); slices.Contains(got, 2) || !slices.Contains(got, 3) {
			t.Errorf("got the events %v, want 3 but not 2", got)
		}
	})
}
