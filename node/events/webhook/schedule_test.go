package webhook

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/account"
	"session-manager/node/lib/netguard"
)

// hangs is the pseudo status of an endpoint that never responds.
const hangs = -1

// always returns a handler that responds to every call with the same status.
func always(status int) func(*call, context.Context) (int, []string) {
	return func(_ *call, ctx context.Context) (int, []string) {
		if status == hangs {
			<-ctx.Done()
		}
		return status, nil
	}
}

// callTimes returns the times of the calls, by event ID.
func (c *cluster) callTimes() map[string][]time.Time {
	times := make(map[string][]time.Time)
	for _, call := range c.received() {
		times[call.id] = append(times[call.id], call.at)
	}
	return times
}

// checkLimits fails the test if an event got more than 3 calls in its first minute, 6 in ten minutes or total in all.
func (c *cluster) checkLimits(total int) {
	c.Helper()
	for id, at := range c.callTimes() {
		if len(at) > total || len(at) > 3 && at[3].Sub(at[0]) < time.Minute || len(at) > 6 && at[6].Sub(at[0]) < 10*time.Minute {
			var after []time.Duration
			for _, t := range at {
				after = append(after, t.Sub(at[0]))
			}
			c.Fatalf("%s was called after %v", id, after)
		}
	}
}

// countDead returns the number of dead letters that aren't marked for redelivery.
func (c *cluster) countDead() (n int) {
	synctest.Wait()
	c.fakeStore.mu.Lock()
	defer c.fakeStore.mu.Unlock()
	for _, l := range c.letters {
		if !l.State.IsPending() {
			n++
		}
	}
	return n
}

func TestFailingReceiverGetsFewCalls(t *testing.T) {
	for _, status := range []int{302, 400, 429, 500, 502, 504, hangs} {
		for setting, total := range map[int]int{0: 15, 1: 1, 4: 4, 40: 40} {
			t.Run(fmt.Sprint(status, " max_attempts ", setting), func(t *testing.T) {
				withCluster(t, func(t *testing.T, c *cluster) {
					n := c.start(Timing{MaxAge: 2 * time.Hour})
					defer n.stop()
					o := n.own(51)
					n.addWebhook(51, hubURL, func(w *account.Webhook) { w.MaxAttempts = setting })
					c.setHandler(always(status))
					for range 3 {
						o.store("message", 0)
					}
					time.Sleep(3 * time.Hour)
					c.checkLimits(total)
					if calls, dead := len(c.received()), c.countDead(); calls != 3*total || dead != 3 {
						t.Errorf("%d calls and %d dead letters for 3 events", calls, dead)
					}
				})
			})
		}
	}
}

func TestLaterEventsWaitAtMostTwoSeconds(t *testing.T) {
	for name, fails := range map[string]func(sequence int64) bool{
		"all fail": func(int64) bool { return true }, "every other fails": func(n int64) bool { return n%2 == 1 },
		"the first fails": func(n int64) bool { return n == 1 },
	} {
		t.Run(name, func(t *testing.T) {
			withCluster(t, func(t *testing.T, c *cluster) {
				n := c.start(Timing{})
				defer n.stop()
				accounts := []*ownedAccount{n.own(51), n.own(52)}
				n.addWebhook(0, hubURL, nil)
				c.setHandler(func(call *call, _ context.Context) (int, []string) {
					if fails(call.event.Sequence) {
						return 500, nil
					}
					return 200, nil
				})
				var events []account.Event
				for _, pause := range []time.Duration{0, time.Second / 2, time.Second, time.Minute, time.Hour} {
					time.Sleep(pause)
					for i := range 40 {
						events = append(events, accounts[i%2].store("message", 0))
					}
				}
				time.Sleep(15 * time.Minute)
				times := c.callTimes()
				for _, e := range events {
					if at := times[e.ID]; len(at) == 0 || at[0].Sub(e.StoredAt) > 2*time.Second {
						t.Fatalf("%s was stored at %v and called at %v", e.ID, e.StoredAt, at)
					}
				}
				c.checkLimits(15)
			})
		})
	}
}

func TestOrderSurvivesASingleFailure(t *testing.T) {
	for _, header := range [][]string{nil, {"Retry-After", "20"}} {
		withCluster(t, func(t *testing.T, c *cluster) {
			n := c.start(Timing{})
			defer n.stop()
			o := n.own(51)
			n.addWebhook(51, hubURL, nil)
			c.setHandler(func(*call, context.Context) (int, []string) {
				if len(c.received()) == 1 {
					return http.StatusTooManyRequests, header
				}
				return 200, nil
			})
			for range 3 {
				o.store("message", 0)
				time.Sleep(100 * time.Millisecond)
			}
			time.Sleep(time.Minute)
			if got := c.sequences(hubURL, 51); !slices.Equal(got, []int64{1, 1, 2, 3}) {
				t.Errorf("%v: calls %v", header, got)
			}
		})
	}
}

func TestLaterEventsWaitForTheThirdAttemptAfterA502(t *testing.T) {
	for name, row := range map[string]struct {
		statuses []int // of the first calls
		want     []int64
	}{
		"a deployment":           {[]int{502, 502}, []int64{1, 1, 1, 2, 3, 4}},
		"the proxy restarts too": {[]int{502, 0, 503, 502}, []int64{1, 1, 1, 1, 1, 2, 3, 4}},
		"a bad event":            {[]int{502, 502, 502}, []int64{1, 1, 1, 2, 3, 4}},
	} {
		withCluster(t, func(t *testing.T, c *cluster) {
			n := c.start(Timing{})
			defer n.stop()
			o := n.own(51)
			n.addWebhook(51, hubURL, nil)
			c.setHandler(func(*call, context.Context) (int, []string) {
				if i := len(c.received()) - 1; i < len(row.statuses) {
					return row.statuses[i], nil
				}
				return 200, nil
			})

			for _, pause := range []time.Duration{0, 5 * time.Second, 10 * time.Second, 20 * time.Second} {
				o.store("message", 0)
				time.Sleep(pause)
			}

			if got := c.sequences(hubURL, 51); !slices.Equal(got, row.want) {
				t.Errorf("%s: got the calls %v, want %v", name, got, row.want)
			}
		})
	}
}

// A proxy responds for a receiver that is down. Shortly before the outage ends, the receiver accepts one event and
// fails again.
func TestLongOutageBehindAProxyLosesNothing(t *testing.T) {
	testbin.Full(t)
	for _, events := range []int{1, 20, 3 * maxLoaded} {
		t.Run(fmt.Sprint(events), func(t *testing.T) {
			withCluster(t, func(t *testing.T, c *cluster) {
				n := c.start(Timing{})
				defer n.stop()
				o := n.own(51)
				n.addWebhook(0, hubURL, nil)
				var isUp atomic.Bool
				var accepted atomic.Int64
				c.setHandler(func(call *call, _ context.Context) (int, []string) {
					if !isUp.Load() && call.event.Event != "message.ack" {
						return 502, nil
					}
					accepted.Add(1)
					return 200, nil
				})
				for range events {
					o.store("message", 0)
				}
				time.Sleep(6 * time.Hour)
				if lag := n.lag(); lag < 5*time.Hour {
					t.Errorf("the lag is %v after 6 hours", lag)
				}
				o.store("message.ack", 0)
				time.Sleep(time.Hour)
				isUp.Store(true)
				time.Sleep(7 * time.Hour) // no new event shows the recovery
				c.checkLimits(15)
				if dead := c.countDead(); accepted.Load() != int64(events)+1 || len(c.letters) > 0 {
					t.Errorf("%d events were accepted, %d are dead", accepted.Load(), dead)
				}
			})
		})
	}
}

func TestAcceptedEventEndsTheBackoff(t *testing.T) {
	for _, where := range []string{"same account", "other account", "other node"} {
		t.Run(where, func(t *testing.T) {
			withCluster(t, func(t *testing.T, c *cluster) {
				n, other := c.start(Timing{}), c.start(Timing{})
				defer n.stop()
				defer other.stop()
				o := n.own(51)
				next := map[string]*ownedAccount{"same account": o, "other account": n.own(52), "other node": other.own(53)}[where]
				n.addWebhook(0, hubURL, nil)
				c.setHandler(always(502))
				for range 10 {
					o.store("message", 0)
					time.Sleep(time.Minute)
				}
				time.Sleep(3 * time.Hour)
				c.setHandler(nil)
				before := len(c.sequences(hubURL, 51))
				next.store("message", 0)
				time.Sleep(refreshInterval + 2*time.Second)
				got := slices.DeleteFunc(c.sequences(hubURL, 51)[before:], func(n int64) bool { return n == 11 })
				if !slices.Equal(got, seqRange(1, 10)) {
					t.Errorf("calls after the outage: %v", got)
				}
			})
		})
	}
}

func TestLimitsHoldAcrossMovesAndChanges(t *testing.T) {
	for _, status := range []int{500, hangs} {
		withCluster(t, func(t *testing.T, c *cluster) {
			n := c.start(Timing{MaxAge: time.Hour})
			defer func() { n.stop() }()
			o := n.own(51)
			w := n.addWebhook(0, hubURL, nil)
			c.setHandler(always(status))
			o.store("message", 0)
			time.Sleep(20 * time.Second)
			for i := range 600 {
				if status == hangs || i%2 == 0 { // a crash loses the count of a call in flight
					o.release()
				}
				n.stop()
				n = c.start(Timing{MaxAge: time.Hour})
				o = n.own(51)
				if _, err := n.service.Change(t.Context(), 0, w.ID, func(w *account.Webhook) { w.Timeout = 10 + i%2 }); err != nil {
					t.Fatal(err)
				}
				time.Sleep(7*time.Second + 300*time.Millisecond)
			}
			c.checkLimits(15)
			if dead := c.countDead(); dead != 1 {
				t.Errorf("status %d: %d dead letters", status, dead)
			}
		})
	}
}

func TestRedriveStartsANewSchedule(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		w := n.addWebhook(51, hubURL, func(w *account.Webhook) { w.MaxAttempts = 7 })
		c.setHandler(always(500))
		n.own(51).store("message", 0)
		time.Sleep(time.Hour)
		synctest.Wait()
		c.calls = nil
		if redriven, err := n.service.Redrive(t.Context(), 51, w.ID, ""); redriven != 1 || err != nil {
			t.Fatal(redriven, err)
		}
		time.Sleep(time.Hour)
		c.checkLimits(7)
		if calls, dead := len(c.received()), c.countDead(); calls != 7 || dead != 1 {
			t.Errorf("%d calls after the redrive, %d dead letters", calls, dead)
		}
	})
}

// While the first event gets 503, later ones serve as probes. The receiver acts on those and fails.
func TestProbesCountAsAttempts(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		o := n.own(51)
		n.addWebhook(51, hubURL, nil)
		c.setHandler(func(call *call, _ context.Context) (int, []string) {
			if call.event.Sequence == 1 {
				return 503, nil
			}
			return 500, nil
		})
		first := o.store("message", 0)
		o.store("message", 0)
		time.Sleep(time.Hour)
		synctest.Wait()
		if c.calls = slices.DeleteFunc(c.calls, func(call call) bool { return call.id == first.ID }); len(c.calls) == 0 {
			t.Error("the second event was never sent")
		}
		c.checkLimits(15)
	})
}

// The HTTP transport must not retry a request automatically when a reused connection is closed after the request was
// written.
func TestWrittenRequestsCountAsAttempts(t *testing.T) {
	var calls atomic.Int64
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		if calls.Add(1)%2 == 0 {
			panic(http.ErrAbortHandler)
		}
	}))
	defer server.Close()
	rt := NewTransport(netguard.New(true), 1)
	c := New(Config{Transport: rt, Metrics: prometheus.NewRegistry(), Log: slog.New(slog.DiscardHandler)})
	post := func(headers map[string]string) result {
		h := &hook{Webhook: account.Webhook{URL: server.URL, Signature: "none", Headers: headers}}
		return c.post(t.Context(), h, testHold(), &account.Event{ID: "evt_1", Name: "message", Payload: []byte(`{}`)}, 0)
	}
	for _, headers := range []map[string]string{nil, {"Idempotency-Key": "a"}} {
		if res := post(headers); res.outcome != done {
			t.Fatalf("%+v", res)
		}
		if res := post(headers); res.outcome != rejected {
			t.Fatalf("a dropped connection: %+v after %d calls", res, calls.Load())
		}
	}
	server.Close()
	if res := post(nil); res.outcome != unavailable {
		t.Errorf("a refused connection: %+v", res)
	}
}
