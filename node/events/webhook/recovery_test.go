package webhook

import (
	"context"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"session-manager/node/account"
)

// recoveringReceiver responds with 403 before a given time, and then records the accepted events of account 51.
type recoveringReceiver struct {
	recovers time.Time
	latency  time.Duration // of a 403

	mu       sync.Mutex // guards accepted
	accepted []int64
}

func (r *recoveringReceiver) handle(call *call, _ context.Context) (int, []string) {
	if call.at.Before(r.recovers) {
		time.Sleep(r.latency)
		return 403, nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if call.event.Cliente == 51 {
		r.accepted = append(r.accepted, call.event.Sequence)
	}
	return 200, nil
}

// The endpoint accepts another account's event while a call that it will reject is still in flight. The acceptance blames the events of
// the last minute, and the next acceptance postpones the retries of the older events until a second after the rejection.
func TestFailureDuringRecoveryKeepsOldestFirst(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		n := c.start(Timing{})
		defer n.stop()
		o, other := n.own(51), n.own(52)
		n.addWebhook(0, hubURL, nil)
		// The fourth attempt of event 1 starts after pauses of 1, 30 and 60 seconds. The endpoint recovers halfway through it.
		const latency = 100 * time.Millisecond
		r := &recoveringReceiver{recovers: time.Now().Add(91*time.Second + 3*latency + latency/2), latency: latency}
		c.setHandler(r.handle)
		for range 3 {
			o.store("message", 0)
			time.Sleep(5 * time.Second)
		}
		time.Sleep(time.Until(r.recovers) - 10*time.Second)
		o.store("message", 0)
		time.Sleep(time.Until(r.recovers))
		other.store("message", 0)
		time.Sleep(time.Minute)
		// Event 1 failed after the first acceptance, so it needs that of event 2 to be retried early.
		if synctest.Wait(); !slices.Equal(r.accepted, []int64{2, 1, 3, 4}) {
			t.Errorf("accepted %v", r.accepted)
		}
	})
}

// After a short outage, more events are deferred than fit in memory. Those in memory wait for a second after the last failure.
func TestDeferredEventsFromTheStoreDoNotOvertakeOlderOnes(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		const events = maxLoaded + 10
		n := c.start(Timing{})
		defer n.stop()
		o := n.own(51)
		n.addWebhook(51, hubURL, nil)
		// Event 1 holds the others back for a second. After another second, the retry of event 2 fails and that of event 3 succeeds.
		r := &recoveringReceiver{recovers: time.Now().Add(2*time.Second + time.Millisecond)}
		c.setHandler(r.handle)
		for range events {
			o.store("message", 0)
		}
		time.Sleep(time.Minute)
		synctest.Wait()
		if want := slices.Concat([]int64{3, 1, 2}, seqRange(4, events)); !slices.Equal(r.accepted, want) {
			t.Errorf("accepted %v", r.accepted)
		}
	})
}

func TestSuccessDuringTheReportOfAFailureWins(t *testing.T) {
	withCluster(t, func(t *testing.T, c *cluster) {
		c.reportTime = 100 * time.Millisecond
		n := c.start(Timing{})
		defer n.stop()
		o := n.own(51)
		id := n.addWebhook(51, hubURL, nil).ID
		n.setHandler(rejectAcks)

		o.store(account.EventAck, fields{})
		o.write("ana", "hi")
		time.Sleep(10 * time.Second)
		if w, _ := c.Webhook(t.Context(), id); w.LastError != "" {
			t.Errorf("the webhook still fails with %q", w.LastError)
		}
	})
}
