package webhook

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
)

const botURL = "https://bot.example/"

type fields = map[string]any

func asBot(w *account.Webhook) {
	w.Burst = account.Burst{QuietSeconds: 3, MaxSeconds: 20}
	w.UnlessBotPaused = true
}

// write stores a text from a person, who wrote it just now.
func (o *ownedAccount) write(person, text string, more ...fields) {
	o.writeAt(time.Now(), person, text, more...)
}

func (o *ownedAccount) writeAt(at time.Time, person, text string, more ...fields) {
	p := fields{"chat": person, "from": address.Phone(person), "from_me": false, "text": text}
	for _, m := range more {
		maps.Copy(p, m)
	}
	o.storeAt(at.Truncate(time.Second), account.EventMessage, p)
}

func (c *call) burst() burstPayload {
	var e struct{ Payload burstPayload }
	_ = json.Unmarshal(c.body, &e)
	return e.Payload
}

// wantBursts compares the texts of the calls so far, with "+" between the messages of a burst. Other events appear by name.
func (c *cluster) wantBursts(want ...string) {
	c.Helper()
	var got []string
	for _, call := range c.received() {
		if call.event.Event == account.BurstEvent {
			got = append(got, strings.ReplaceAll(call.burst().Text, "\n", "+"))
		} else {
			got = append(got, call.event.Event)
		}
	}
	if !slices.Equal(got, want) {
		c.Errorf("got the calls %q, want %q", got, want)
	}
}

// withBot runs a test with an account whose webhook has bursts.
func withBot(t *testing.T, f func(t *testing.T, n *node, o *ownedAccount)) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		o := n.own(51)
		n.addWebhook(51, botURL, asBot)
		f(t, n, o)
	})
}

// takes returns a handler that accepts each call after d.
func takes(d time.Duration) func(*call, context.Context) (int, []string) {
	return func(_ *call, ctx context.Context) (int, []string) {
		sleep(ctx, d)
		return http.StatusOK, nil
	}
}

func TestBurstLeavesAfterTheQuietTime(t *testing.T) {
	withBot(t, func(t *testing.T, n *node, o *ownedAccount) {
		o.write("ana", "a")
		o.write("ana", "old", fields{"history": true})
		time.Sleep(2 * time.Second)
		o.write("ana", "", fields{"caption": "b"})
		o.store(account.EventAck, fields{})
		time.Sleep(2900 * time.Millisecond)
		n.wantBursts(account.EventAck)

		time.Sleep(200 * time.Millisecond)
		n.wantBursts(account.EventAck, "a+b")
		o.write("ana", "c")
		time.Sleep(time.Minute)
		n.wantBursts(account.EventAck, "a+b", "c")
		synctest.Wait()
		if len(n.letters) != 0 || len(o.lanes) != 0 {
			t.Errorf("%d dead letters and %d backlogs remain", len(n.letters), len(o.lanes))
		}
	})
}

func TestBurstOfAPersonWhoKeepsWritingLeavesAtTheMaximum(t *testing.T) {
	withBot(t, func(t *testing.T, n *node, o *ownedAccount) {
		start := time.Now()
		for i := range 14 {
			o.write("ana", fmt.Sprint(i))
			if i == 1 {
				o.write("ben", "hi")
			}
			time.Sleep(1900 * time.Millisecond)
		}

		n.wantBursts("hi", "0+1+2+3+4+5+6+7+8+9+10")
		if calls := n.received(); calls[0].at.Sub(start) != 4900*time.Millisecond || calls[1].at.Sub(start) != 20*time.Second {
			t.Errorf("the bursts left after %v and %v", calls[0].at.Sub(start), calls[1].at.Sub(start))
		}
	})
}

func TestBurstsAreGroupedByChatAndPerson(t *testing.T) {
	withBot(t, func(_ *testing.T, n *node, o *ownedAccount) {
		inGroup := fields{"chat": "1@g.us", "is_group": true}
		for _, write := range []func(){
			func() { o.write("7@lid", "hidden", fields{"lid": "7@lid"}) },
			func() { o.write("ana", "shown", fields{"lid": "7@lid"}) },
			func() { o.write("ana", "ana in group", inGroup, fields{"lid": "7@lid"}) },
			func() { o.write("ben", "ben in group", inGroup) },
		} {
			write()
			time.Sleep(time.Millisecond)
		}
		time.Sleep(time.Minute)
		n.wantBursts("hidden+shown", "ana in group", "ben in group")
	})
}

func TestBacklogFormsOneBurstWithinItsLimit(t *testing.T) {
	withBot(t, func(_ *testing.T, n *node, o *ownedAccount) {
		yesterday := time.Now().Add(-24 * time.Hour)
		o.writeAt(yesterday, "ana", "a")
		o.writeAt(yesterday.Add(3*time.Second), "ana", "b")
		o.writeAt(yesterday.Add(7*time.Second), "ana", "c")
		for range maxBurstMessages + 1 {
			o.write("ana", "x")
		}
		time.Sleep(time.Minute)
		n.wantBursts("a+b+c"+strings.Repeat("+x", maxBurstMessages-3), "x+x+x+x")
	})
}

func TestMessagesThatWaitFormOneBurst(t *testing.T) {
	for name, c := range map[string]struct {
		status int
		want   []string
	}{
		"a bot that is down gets everything at once": {0, []string{"a+b+c"}},
		"a burst that the bot has seen stays as is":  {http.StatusServiceUnavailable, []string{"a", "b+c"}},
	} {
		t.Run(name, func(t *testing.T) {
			withBot(t, func(_ *testing.T, n *node, o *ownedAccount) {
				n.setHandler(func(*call, context.Context) (int, []string) { return c.status, nil })
				for _, text := range []string{"a", "b", "c"} {
					o.write("ana", text)
					time.Sleep(time.Minute)
				}

				synctest.Wait()
				n.calls = nil
				n.setHandler(nil)
				time.Sleep(time.Minute)
				n.wantBursts(c.want...)
			})
		})
	}
}

func TestEightChatsAreServedAtOnceAndEachInOrder(t *testing.T) {
	withBot(t, func(t *testing.T, n *node, o *ownedAccount) {
		n.setHandler(takes(10 * time.Second))
		o.write("ana", "first")
		time.Sleep(4 * time.Second)
		o.write("ana", "second")
		time.Sleep(4 * time.Second)
		n.wantBursts("first")

		for i := range 20 {
			o.write(fmt.Sprint(i), "hi")
		}
		time.Sleep(4 * time.Second)
		if got := len(n.received()); got != maxChatCalls {
			t.Errorf("%d calls are in flight, want %d", got, maxChatCalls)
		}
		time.Sleep(time.Minute)
		if calls := n.received(); len(calls) != 22 || calls[maxChatCalls].burst().Text != "second" {
			t.Errorf("got %d calls, and %q when the first one ended", len(calls), calls[maxChatCalls].burst().Text)
		}
	})
}

func TestRejectedBurstHoldsItsChatForThreeAttemptsAndCanBeRedriven(t *testing.T) {
	withBot(t, func(t *testing.T, n *node, o *ownedAccount) {
		n.setHandler(func(c *call, _ context.Context) (int, []string) {
			if c.burst().Text == "bad\nnews" {
				return http.StatusInternalServerError, nil
			}
			return http.StatusOK, nil
		})
		o.write("ana", "bad")
		o.write("ana", "news")
		time.Sleep(3500 * time.Millisecond)
		o.write("ana", "next")
		time.Sleep(40 * time.Second)
		n.wantBursts("bad+news", "bad+news", "bad+news", "next")

		time.Sleep(time.Hour)
		synctest.Wait()
		n.setHandler(nil)
		before := len(n.received())
		if count, err := n.service.Redrive(t.Context(), 51, n.letters[0].Webhook, ""); count != 1 || err != nil {
			t.Fatalf("redrove %d: %v", count, err)
		}
		time.Sleep(time.Minute)
		if calls := n.received(); len(calls) != before+1 || string(calls[before].body) != string(calls[0].body) {
			t.Errorf("got %d further calls, want the first one again", len(calls)-before)
		}
	})
}

func TestBurstIsNotSentBeforeItIsStored(t *testing.T) {
	withBot(t, func(_ *testing.T, n *node, o *ownedAccount) {
		setFull := func(full bool) {
			n.fakeStore.mu.Lock()
			defer n.fakeStore.mu.Unlock()
			n.diskFull = full
		}
		setFull(true)
		o.write("ana", "a")
		time.Sleep(time.Minute)
		n.wantBursts()

		setFull(false)
		time.Sleep(time.Minute)
		n.wantBursts("a")
	})
}

func TestPausedChatIsSkippedIncludingItsWaitingBurst(t *testing.T) {
	withBot(t, func(_ *testing.T, n *node, o *ownedAccount) {
		o.write("ana", "waiting")
		o.write("ben", "during a pause that has ended", fields{"bot_paused_until": "2000-01-01T00:00:00.000Z"})
		o.write("eva", "hi")
		time.Sleep(time.Second)
		n.fakeStore.mu.Lock()
		n.fakeStore.botPauses = map[string]time.Time{"ana": time.Now().Add(time.Minute)}
		n.fakeStore.mu.Unlock()
		o.store(account.EventReaction, fields{"chat": "ana", "from_me": false})
		o.store(account.EventSent, fields{"chat": "ana", "from_me": true})

		time.Sleep(2 * time.Minute)
		o.write("ana", "afterwards")
		time.Sleep(time.Minute)
		n.wantBursts(account.EventSent, "hi", "afterwards")
	})
}

// The endpoint has outages, the webhook is paused, and owners crash and hand over, while many people write.
func TestEveryMessageIsInExactlyOneBurst(t *testing.T) {
	for seed := range volume[uint64](3, 30) {
		withCluster(t, func(t *testing.T, c *cluster) {
			random := rand.New(rand.NewPCG(seed, seed))
			n := c.start(Timing{})
			o := n.own(51)
			id := n.addWebhook(51, botURL, asBot).ID
			setPaused := func(paused bool) {
				if _, err := n.service.Change(t.Context(), 51, id, func(w *account.Webhook) { w.Paused = paused }); err != nil {
					t.Fatal(err)
				}
			}

			var seen receiver // the calls that had a connection
			setStatus := func(status int) {
				c.setHandler(func(call *call, ctx context.Context) (int, []string) {
					if status != 0 {
						seen.mu.Lock()
						seen.calls = append(seen.calls, *call)
						seen.mu.Unlock()
						sleep(ctx, 2*time.Second)
					}
					return status, nil
				})
			}
			setStatus(http.StatusOK)

			const messages = 1500
			for i := range messages {
				o.write(fmt.Sprint("person", random.IntN(1+i%700)), fmt.Sprint(i))
				switch random.IntN(150) {
				case 0:
					n.stop()
					n = c.start(Timing{})
					o = n.own(51)
				case 1:
					o.release()
					o = n.own(51)
				case 2:
					setStatus([]int{0, http.StatusServiceUnavailable}[i%2])
				case 3, 4:
					setStatus(http.StatusOK)
				case 5:
					setPaused(true)
				case 6, 7:
					setPaused(false)
				case 8, 9, 10:
					o.store(account.EventAck, fields{})
				}
				time.Sleep(time.Duration(random.IntN(100)) * time.Millisecond)
			}
			setStatus(http.StatusOK)
			setPaused(false)
			time.Sleep(time.Hour)
			n.stop()

			if err := checkBursts(seen.received(), messages); err != nil || len(c.letters) > 0 {
				t.Errorf("seed %d: %d dead letters remain: %v", seed, len(c.letters), err)
			}
		})
	}
}

// checkBursts checks that the calls cover a number of distinct texts, each under one ID.
func checkBursts(calls []call, messages int) (err error) {
	burstOf := make(map[string]string)
	for _, c := range calls {
		if c.event.Event == account.EventMessage {
			return fmt.Errorf("a message was sent alone: %s", c.body)
		}
		for text := range strings.FieldsSeq(c.burst().Text) {
			if id, seen := burstOf[text]; seen && id != c.id {
				err = errors.Join(err, fmt.Errorf("message %s is in the bursts %s and %s", text, id, c.id))
			}
			burstOf[text] = c.id
		}
	}

	if len(burstOf) != messages {
		err = errors.Join(err, fmt.Errorf("%d of %d messages were sent", len(burstOf), messages))
	}
	return err
}

func (*fakeStore) DisplayTexts(_ context.Context, _ ownership.Cliente, events []account.Event) ([]string, error) {
	return make([]string, len(events)), nil
}

func TestBurstOutlastsALongOutageWhileOthersAreAccepted(t *testing.T) {
	withBot(t, func(t *testing.T, n *node, o *ownedAccount) {
		recovery := time.Now().Add(time.Hour)
		n.setHandler(func(c *call, _ context.Context) (int, []string) {
			if c.burst().Text != "STOP" && time.Now().Before(recovery) {
				return http.StatusServiceUnavailable, nil
			}
			return http.StatusOK, nil
		})
		o.write("ana", "A cake, please")
		time.Sleep(5 * time.Second)
		o.write("ben", "STOP")

		time.Sleep(time.Until(recovery) + 40*time.Second)
		if calls := n.received(); calls[len(calls)-1].at.Before(recovery) {
			t.Error("the burst wasn't delivered within 40 seconds of the recovery")
		}
	})
}
