package webhook

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/account"
)

// rejectEvent returns a handler that always fails one event with the given status. With status 0 the call hangs.
func rejectEvent(sequence int64, status int) func(*call, context.Context) (int, []string) {
	return func(call *call, ctx context.Context) (int, []string) {
		if call.event.Sequence != sequence {
			return 200, nil
		}
		if status == 0 {
			<-ctx.Done()
		}
		return status, nil
	}
}

// A rejected event delays the account's later events only until the next one is accepted, whatever the status. It is
// retried for five minutes and then becomes a dead letter, which can be redriven.
func TestBadEventBecomesDeadLetter(t *testing.T) {
	for status, within := range map[int]time.Duration{
		500: 2 * time.Second, 503: 100 * time.Millisecond, 404: 2 * time.Second, 422: 2 * time.Second, 0: 17 * time.Second,
	} {
		t.Run(fmt.Sprint(status), func(t *testing.T) {
			withCluster(t, func(t *testing.T, c *cluster) {
				n := c.start(Timing{})
				defer n.stop()
				o := n.own(51)
				w := n.addWebhook(51, hubURL, nil)
				c.setHandler(rejectEvent(2, status))
				for range 4 {
					o.store("message", 0)
				}
				time.Sleep(within)
				got := slices.DeleteFunc(c.sequences(hubURL, 51), func(n int64) bool { return n == 2 })
				if !slices.Equal(got, []int64{1, 3, 4}) {
					t.Fatalf("other events delivered after %v: %v", within, got)
				}
				dead := func() []account.Delivery {
					t.Helper()
					letters, err := n.service.DeadLetters(t.Context(), 51, w.ID, 0, 10)
					if err != nil {
						t.Fatal(err)
					}
					return letters
				}
				time.Sleep(4 * time.Minute)
				if letters := dead(); len(letters) > 0 {
					t.Errorf("dead letters %+v after 4 minutes", letters)
				}
				time.Sleep(2 * time.Minute)
				letters, tries := dead(), len(c.callTimes()["evt_51_2"])
				if len(letters) != 1 || letters[0].Sequence() != 2 || letters[0].Status != status || letters[0].Tries != tries || tries < 5 {
					t.Fatalf("dead letters %+v", letters)
				}
				if _, err := n.service.DeadLetters(t.Context(), 52, w.ID, 0, 10); err != account.ErrNoWebhook {
					t.Errorf("DeadLetters for another account: got %v, want ErrNoWebhook", err)
				}

				c.setHandler(nil) // the receiver has been fixed
				calls := len(c.sequences(hubURL, 51))
				if redriven, err := n.service.Redrive(t.Context(), 51, w.ID, ""); err != nil || redriven != 1 {
					t.Fatal(redriven, err)
				}
				time.Sleep(2 * time.Second)
				synctest.Wait()
				if got := c.sequences(hubURL, 51); len(got) != calls+1 || got[calls] != 2 || len(c.letters) > 0 {
					t.Errorf("calls %v after the redrive, dead letters %+v", got[calls:], c.letters)
				}
			})
		})
	}
}

// A failing event without a successor can't be blamed yet. As soon as a later event exists, it is sent.
func TestNewEventProbesFailingEndpoint(t *testing.T) {
	for status, want := range map[int][]int64{503: {1, 102}, 500: {102, 1}} {
		withCluster(t, func(t *testing.T, c *cluster) {
			n := c.start(Timing{})
			defer n.stop()
			o := n.own(51)
			n.addWebhook(51, hubURL, func(w *account.Webhook) { w.Events = []string{"message"} })
			c.setHandler(rejectEvent(1, status))
			o.store("message", 0)
			time.Sleep(time.Hour)
			for range 100 {
				o.store("message.ack", 0) // the webhook doesn't subscribe to these
			}
			time.Sleep(time.Millisecond)
			calls := len(c.received())
			o.store("message", 0)
			time.Sleep(time.Millisecond)
			if got := c.sequences(hubURL, 51)[calls:]; !slices.Equal(got, want) {
				t.Errorf("status %d: got calls %v after a new event", status, got)
			}
		})
	}
}

// An endpoint that accepts nothing is down, whatever its status: no event becomes a dead letter, and all are delivered
// afterwards. The order is exact if the events never reached the receiver. Otherwise the retry that detects the
// recovery may come early, and the events of the last minute may have to wait for their attempt limit.
func TestEndpointThatRejectsEverythingIsDown(t *testing.T) {
	testbin.Full(t)
	for _, status := range []int{0, 401, 403, 404, 405, 422, 500, 502, 503} {
		t.Run(fmt.Sprint(status), func(t *testing.T) {
			withCluster(t, func(t *testing.T, c *cluster) {
				n := c.start(Timing{})
				defer n.stop()
				accounts := []*ownedAccount{n.own(51), n.own(52)}
				n.addWebhook(0, hubURL, nil)
				n.addWebhook(51, hubURL+"/51", nil)
				accepted := make(map[string][]int64)
				down := true
				c.setHandler(func(call *call, _ context.Context) (int, []string) {
					c.receiver.mu.Lock()
					defer c.receiver.mu.Unlock()
					if down {
						return status, nil
					}
					from := call.url + call.event.Cliente.String()
					accepted[from] = append(accepted[from], call.event.Sequence)
					return 200, nil
				})
				for range 300 {
					for _, o := range accounts {
						o.store("message", 0)
					}
					time.Sleep(time.Second)
				}
				c.receiver.mu.Lock()
				down = false
				c.receiver.mu.Unlock()
				time.Sleep(31 * time.Second)
				synctest.Wait()
				for _, from := range []string{hubURL + "51", hubURL + "52", hubURL + "/5151"} {
					got := accepted[from]
					if status != 0 && status != 503 && len(got) > 0 {
						at := min(int(got[0]), len(got)) - 1
						got = slices.Insert(slices.Clone(got[1:]), at, got[0])
						slices.Sort(got[min(len(got), 240):])
					}
					if !slices.Equal(got, seqRange(1, 300)) {
						t.Errorf("%s got %v", from, accepted[from])
					}
				}
				if len(c.letters) > 0 {
					t.Errorf("dead letters %+v", c.letters)
				}
			})
		})
	}
}

// A deferred event survives its node: the next owner retries it without blocking the queue.
func TestNextOwnerRetriesDeferredEvents(t *testing.T) {
	for _, crashes := range []bool{false, true} {
		withCluster(t, func(t *testing.T, c *cluster) {
			n, next := c.start(Timing{}), c.start(Timing{})
			defer next.stop()
			o := n.own(51)
			n.addWebhook(51, hubURL, nil)
			c.setHandler(rejectEvent(1, 500))
			o.store("message", 0)
			o.store("message", 0)
			time.Sleep(1500 * time.Millisecond)
			if !crashes {
				o.release()
			}
			n.stop()
			c.setHandler(nil)
			calls := len(c.received())
			next.own(51).store("message", 0)
			time.Sleep(time.Second)
			synctest.Wait()
			got := c.sequences(hubURL, 51)[calls:]
			if slices.Sort(got); !slices.Equal(got, []int64{1, 3}) || len(c.letters) > 0 {
				t.Errorf("the next owner sent %v; remaining dead letters %+v", got, c.letters)
			}
		})
	}
}

// An event that is deferred while its account is being released, or its webhook paused, is only saved in the store.
func TestEventDeferredDuringShutdownIsSaved(t *testing.T) {
	for _, pauses := range []bool{false, true} {
		withCluster(t, func(t *testing.T, c *cluster) {
			n := c.start(Timing{})
			defer n.stop()
			o := n.own(51)
			w := n.addWebhook(51, hubURL, nil)
			secondCalled := make(chan struct{})
			c.setHandler(func(call *call, _ context.Context) (int, []string) {
				if call.event.Sequence == 1 {
					return 500, nil
				}
				close(secondCalled)
				time.Sleep(250 * time.Millisecond)
				return 200, nil
			})
			o.store("message", 0)
			o.store("message", 0)
			<-secondCalled
			start := time.Now()
			if pauses {
				paused, _ := n.service.Get(t.Context(), 51, w.ID)
				paused.Paused = true
				n.setWebhooks([]selection{selectionOf(&paused)}, []account.Webhook{paused})
				time.Sleep(time.Second)
				n.Dispatcher.mu.Lock()
				defer n.Dispatcher.mu.Unlock()
				if len(o.lanes) > 0 {
					t.Error("a paused webhook has a backlog")
				}
			} else if o.release(); time.Since(start) > 300*time.Millisecond {
				t.Errorf("the release took %v", time.Since(start))
			}
			if synctest.Wait(); len(c.letters) != 1 || !c.letters[0].State.IsPending() {
				t.Errorf("stored dead letters = %+v, want one that is marked", c.letters)
			}
		})
	}
}

// A deferred event doesn't become a dead letter if the endpoint goes down during its retries.
func TestDeferredEventsWaitForTheEndpoint(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		o := n.own(51)
		n.addWebhook(51, hubURL, nil)
		c.setHandler(rejectEvent(1, 500))
		o.store("message", 0)
		o.store("message", 0)
		time.Sleep(3 * time.Second)
		c.setHandler(func(*call, context.Context) (int, []string) { return 404, nil })
		o.store("message", 0)
		o.store("message", 0)
		time.Sleep(time.Hour)
		c.setHandler(nil)
		calls := len(c.received())
		time.Sleep(time.Hour)
		synctest.Wait()
		if got := c.sequences(hubURL, 51)[calls:]; !slices.Equal(slices.Sorted(slices.Values(got)), []int64{1, 3, 4}) || len(c.letters) > 0 {
			t.Errorf("calls %v, dead letters %+v", got, c.letters)
		}
	})
}

// The first of two bad events becomes a dead letter even though the second has no successor.
func TestLastEventDelaysNoDeadLetter(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		o := n.own(51)
		w := n.addWebhook(51, hubURL, nil)
		c.setHandler(func(call *call, _ context.Context) (int, []string) {
			if call.event.Sequence%2 == 1 {
				return 500, nil
			}
			return 200, nil
		})
		for range 3 {
			o.store("message", 0)
		}
		time.Sleep(6 * time.Minute)
		synctest.Wait()
		if dead, _ := c.DeadLetters(t.Context(), w.ID, 0, 0, 10); len(dead) != 1 || dead[0].Sequence() != 1 {
			t.Errorf("dead letters %+v", c.letters)
		}
	})
}

// Events that are older than MaxAge at their first call, as after a long pause, survive a restart of the endpoint.
func TestOldEventsSurviveARestart(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{MaxAge: time.Hour})
		defer n.stop()
		o := n.own(51)
		w := n.addWebhook(51, hubURL, func(w *account.Webhook) { w.Paused = true })
		for range 3 {
			o.store("message", 0)
		}
		time.Sleep(2 * time.Hour)
		c.setHandler(func(*call, context.Context) (int, []string) { return 502, nil })
		if _, err := n.service.Change(t.Context(), 51, w.ID, func(w *account.Webhook) { w.Paused = false }); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Second)
		c.setHandler(nil)
		time.Sleep(10 * time.Second)
		synctest.Wait()
		if got := c.sequences(hubURL, 51); !slices.Equal(got[len(got)-3:], seqRange(1, 3)) || len(c.letters) > 0 {
			t.Errorf("got %v, dead letters %+v", got, c.letters)
		}
	})
}

// A deferred event that couldn't be saved because the disk is full is still sent after its webhook is paused and
// resumed.
func TestUnsavedDeferredEventOutlastsAPause(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		c.diskFull = true
		n := c.start(Timing{})
		defer n.stop()
		o := n.own(51)
		w := n.addWebhook(51, hubURL, nil)
		c.setHandler(rejectEvent(1, 500))
		o.store("message", 0)
		o.store("message", 0)
		calls := 0
		for _, paused := range []bool{true, false} {
			time.Sleep(time.Minute)
			if calls = len(c.received()); !paused {
				c.setHandler(nil)
			}
			if _, err := n.service.Change(t.Context(), 51, w.ID, func(w *account.Webhook) { w.Paused = paused }); err != nil {
				t.Fatal(err)
			}
		}
		time.Sleep(time.Minute)
		if got := c.sequences(hubURL, 51)[calls:]; !slices.Equal(got, []int64{1}) {
			t.Errorf("calls after the pause: %v", got)
		}
	})
}

// An event fails, the next one is accepted, and then an outage begins. No further event shows that the endpoint rejects everything.
func TestOutageRightAfterAnAcceptedEventLosesNothing(t *testing.T) {
	for _, statuses := range [][2]int{{500, 502}, {500, 503}, {500, 404}, {500, hangs}, {503, 502}, {502, 502}, {504, 504}} {
		t.Run(fmt.Sprint(statuses), func(t *testing.T) {
			withCluster(t, func(t *testing.T, c *cluster) {
				n := c.start(Timing{})
				defer n.stop()
				o := n.own(51)
				n.addWebhook(51, hubURL, nil)
				c.setHandler(rejectEvent(1, statuses[0]))
				o.store("message", 0)
				o.store("message", 0)
				time.Sleep(3 * time.Second)
				c.setHandler(always(statuses[1]))
				time.Sleep(3 * time.Hour)
				c.setHandler(nil)
				time.Sleep(6 * time.Hour)
				if dead := c.countDead(); dead > 0 || len(c.letters) > 0 {
					t.Errorf("the event was not delivered: %+v", c.letters)
				}
			})
		})
	}
}
