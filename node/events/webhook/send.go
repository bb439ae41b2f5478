package webhook

import (
	"container/heap"
	"errors"
	"math/rand/v2"
	"net/http"
	"slices"
	"time"

	"session-manager/node/account"
)

// errInterrupted is the reason for a call that the node canceled.
var errInterrupted = errors.New("the call was interrupted because the account moved")

// sendNow sends a delivery on the lane's own worker, so that such deliveries keep their order. It reports whether the worker may continue
// without a pause.
func (l *deliveryLane) sendNow(w *worker, h *hook, d *delivery) bool {
	l.take(d)
	return l.send(w, h, d)
}

// sendInBackground sends a chat's delivery on a worker of its own, because a bot or an upload takes seconds.
func (l *deliveryLane) sendInBackground(d *delivery) {
	if d.IsBurst() && l.queue.isUnsaved(d) { // the next owner would put its messages into another burst
		l.reschedule(d, time.Now().Add(writeDelay))
		return
	}

	l.take(d)
	sent := false
	l.startWorker(urlKey{url: l.hook.URL, forChats: true}, func(w *worker) {
		if h := w.hook(); h != nil {
			sent = true
			l.send(w, h, d)
		}
	}, func() {
		if !sent {
			l.postpone(d)
		}
		if !l.busy {
			l.due = time.Time{}
			l.requeue()
		}
	})
}

// take marks a delivery as being sent. Exactly one call of putBack follows.
func (l *deliveryLane) take(d *delivery) {
	heap.Remove(&l.ready, d.index)
	d.State = account.DeliverySending
	l.sending = append(l.sending, d)
}

// putBack puts a delivery that was being sent where its new state belongs.
func (l *deliveryLane) putBack(d *delivery) {
	l.sending = slices.DeleteFunc(l.sending, func(other *delivery) bool { return other == d })
	if !d.State.IsPending() || !d.holdsChat() {
		l.leaveChat(d)
	}

	switch {
	case !d.State.IsPending():
		delete(l.all, d.Sequence())
		l.queue.saveDelivery(d)
		l.releaseLog()
	case d.Chat != 0 && d.Attempts > 0 && len(l.all) > 2*maxLoaded: // isFull doesn't limit rejected deliveries
		l.leaveChat(d)
		delete(l.all, d.Sequence())
		l.loadAfter(d.Sequence() - 1)
	case d.burst != nil:
		d.State = account.DeliveryCollecting
		fallthrough
	default:
		heap.Push(&l.ready, d)
	}
}

// send makes one call for a delivery that was taken, unless it needs none. It reports whether the worker may continue without a pause.
func (l *deliveryLane) send(w *worker, h *hook, d *delivery) bool {
	events, err := l.readEvents(w, d.Events)
	if err == nil {
		events, err = w.leftToBot(h, events...)
	}

	switch {
	case err != nil:
		l.postpone(d)
		return false
	case len(events) == 0: // they are left to a person, were erased, or have been counted as expired
		l.complete(d)
		return true
	case d.Attempts >= l.policy(h).maxAttempts: // the limit was lowered
		l.giveUp(w, d)
		return true
	}

	e := events[0]
	if d.IsBurst() {
		if e, err = w.readBurst(d.Delivery, events); err != nil {
			l.postpone(d)
			return false
		}
	}

	res := w.call(h, &e, d.Tries, d.Events...)
	d.last = res.attempt
	if !res.isUnsent() { // the receiver knows the burst by its ID now
		d.burst = nil
	}

	switch {
	case res.outcome == done:
		l.complete(d)
		w.recordSuccess(h)
	case res.isGone():
		w.recordGone(h)
		l.postpone(d)
	case res.isAborted() && res.outcome == rejected: // the next owner has to count the attempt
		*d = l.policy(h).count(*d, result{outcome: rejected, err: errInterrupted}, time.Now())
		l.postpone(d)
		l.queue.saveDelivery(d)
	case res.isAborted():
		l.postpone(d)
	default:
		l.fail(w, h, d, res)
	}
	return res.outcome == done
}

// readEvents returns those of the events that are still in the log.
func (l *deliveryLane) readEvents(w *worker, sequences []int64) (found []account.Event, err error) {
	err = w.callStore(func() error {
		for _, sequence := range sequences {
			next, err := l.queue.log.Events(w.ctx, sequence-1, 1)
			if err != nil {
				return err
			}
			if len(next) > 0 && next[0].Sequence == sequence {
				found = append(found, next[0])
			}
		}
		return nil
	})
	return found, err
}

// postpone puts back a delivery whose call wasn't possible.
func (l *deliveryLane) postpone(d *delivery) {
	d.State = account.DeliveryRetrying
	d.due = time.Now().Add(storeRetry)
	l.putBack(d)
}

func (l *deliveryLane) complete(d *delivery) {
	l.failures = 0
	l.backoffEnd = time.Time{}

	d.State = account.DeliveryDone
	l.putBack(d)
}

func (l *deliveryLane) giveUp(w *worker, d *delivery) {
	d.State = account.DeliveryDead
	d.At = time.Now()
	l.putBack(d)
	w.recordDead(d)
}

// fail applies the retry policy to a delivery whose call has failed.
func (l *deliveryLane) fail(w *worker, h *hook, d *delivery, res result) {
	w.metrics.deliveryFailures.Inc()
	p := l.policy(h)
	*d = p.afterFailure(*d, res, time.Now())
	if res.outcome == rejected { // other failures don't count toward a limit
		l.queue.saveDelivery(d)
	}

	mayBeOutage := d.blamed.IsZero() && !res.onlyThisChat
	if mayBeOutage {
		l.stall()
	}
	if !res.onlyThisChat {
		l.backOff(p, d, res)
	}

	l.putBack(d)
	if d.State == account.DeliveryDead {
		w.recordDead(d)
	}
	if mayBeOutage {
		w.recordFailedAttempt(h, res)
	}
}

// backOff makes the account's other events wait after a delivery has failed, because the endpoint may be down.
func (l *deliveryLane) backOff(p policy, d *delivery, res result) {
	l.failures++
	l.lastFailure = d.At
	pause := p.retryDelay(l.failures, rand.Float64())

	l.backoffEnd = d.At.Add(min(pause, minRetryPause))
	if res.status == http.StatusTooManyRequests {
		l.backoffEnd = d.At.Add(minRetryPause)
	}

	switch {
	case res.pausesAccount:
		l.pauseEnd = d.notBefore
	case res.outcome == unavailable && p.keepsOrder:
		l.pauseEnd = later(l.pauseEnd, later(d.notBefore, d.At.Add(pause)))
	}

	if l.holdEnd.IsZero() || !l.holdLog(d, p.holdForDeployment(d)) {
		l.releaseLog()
	}
	if res.pausesAccount {
		l.holdLog(d, holdUntil(d, l.pauseEnd))
	}
}
