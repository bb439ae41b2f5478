package webhook

import (
	"container/heap"
	"slices"
	"time"

	"session-manager/node/account"
)

const (
	// maxLoaded is how many deliveries of a lane one query reads. More are read only while no more than that are in memory.
	maxLoaded = 500
	// maxChatCalls limits the calls in flight for one lane. Each is for another chat.
	maxChatCalls = 8
)

// deliveryLane holds the pending deliveries of one account to one webhook, and decides which is next. The methods that a logLane uses to
// ask about it accept nil.
//
// Invariant: a delivery in all is in ready, unless it is being sent or waits behind another one in its chat.
type deliveryLane struct {
	*lane
	all     map[int64]*delivery   // by sequence
	ready   dueHeap[*delivery]    // ordered by due time
	chats   map[int64][]*delivery // the deliveries that hold each chat, in order
	sending []*delivery

	hasMore bool // the store may have more deliveries after sequence loaded
	hasNew  bool // it may have some that a read in progress misses
	loaded  int64

	failures   int       // consecutive failed calls
	backoffEnd time.Time // end of the lane's pause after the last of them
	holdEnd    time.Time // the logLane waits for a retry until then
}

func (q *AccountQueue) deliveryLane(webhook string) *deliveryLane {
	return findLane[*deliveryLane](q, webhook, deliveryKind)
}

// openDeliveryLane returns a webhook's deliveryLane, and opens one if needed.
func (q *AccountQueue) openDeliveryLane(h *hook) *deliveryLane {
	l := q.deliveryLane(h.ID)
	if l == nil {
		l = &deliveryLane{all: make(map[int64]*delivery), chats: make(map[int64][]*delivery)}
		l.lane = q.openLane(h, deliveryKind, l)
	}
	return l
}

func (l *deliveryLane) isEmpty() bool { return len(l.all) == 0 && !l.hasMore }

func (l *deliveryLane) nextRun() (time.Time, bool) {
	due, ok := l.nextDue()
	return later(due, l.backoffEnd), ok
}

func (l *deliveryLane) nextDue() (due time.Time, ok bool) {
	switch {
	case l.canLoadMore(): // a read could bring back a delivery whose call ends meanwhile
		return due, len(l.sending) == 0
	case len(l.sending) >= maxChatCalls, len(l.ready) == 0:
		return due, false
	}
	return l.ready[0].due, true
}

// run loads stored deliveries if there is room, and sends those that are due.
func (l *deliveryLane) run(w *worker) {
	for h := w.hook(); h != nil; h = w.hook() {
		switch due, ok := l.nextDue(); {
		case !ok || due.After(time.Now()):
			return
		case l.canLoadMore():
			if err := l.loadMore(w, h); err != nil {
				w.readFailed(err)
				return
			}
		case l.ready[0].Chat != 0:
			l.sendInBackground(l.ready[0])
		case !l.sendNow(w, h, l.ready[0]):
			return
		}
	}
}

// add puts a delivery into the lane, unless it is there already.
func (l *deliveryLane) add(d *delivery) {
	if l.all[d.Sequence()] != nil {
		return
	}
	l.all[d.Sequence()] = d

	if d.holdsChat() {
		l.joinChat(d)
	} else {
		heap.Push(&l.ready, d)
	}
	l.stall()
	l.expedite(d.due)
}

// addFailed adds a delivery whose call in the logLane has just failed. The log's later events have waited since the given time at most.
func (l *deliveryLane) addFailed(d *delivery, res result, since time.Time) {
	if len(l.all) > maxLoaded && d.Chat == 0 {
		l.loadAfter(d.Sequence() - 1)
		return
	}

	switch deployment := l.policy(l.hook).holdForDeployment(d); {
	case res.pausesAccount:
		l.pauseEnd = d.notBefore
		l.holdLog(d, holdUntil(d, l.pauseEnd))
	case !deployment.IsZero():
		l.holdLog(d, deployment)
	case res.outcome == rejected:
		l.holdLog(d, holdUntil(d, since))
	}
	l.add(d)
}

// reschedule sets when a delivery is due.
func (l *deliveryLane) reschedule(d *delivery, due time.Time) {
	d.due = due
	if d.index >= 0 {
		heap.Fix(&l.ready, d.index)
		l.expedite(due)
	}
}

// inChat returns the deliveries for which a new one in a chat would wait.
func (l *deliveryLane) inChat(chat int64) []*delivery {
	if l == nil {
		return nil
	}
	return l.chats[chat]
}

// joinChat puts a delivery in line behind the earlier ones of its chat.
func (l *deliveryLane) joinChat(d *delivery) {
	line := l.chats[d.Chat]
	at := len(line)
	for at > 0 && line[at-1].Sequence() > d.Sequence() && line[at-1].State != account.DeliverySending {
		at--
	}

	if at == 0 {
		if len(line) > 0 {
			heap.Remove(&l.ready, line[0].index)
		}
		heap.Push(&l.ready, d)
	}
	l.chats[d.Chat] = slices.Insert(line, at, d)
}

// leaveChat lets the next delivery of a chat go, if it has been waiting for this one.
func (l *deliveryLane) leaveChat(d *delivery) {
	switch line := l.chats[d.Chat]; {
	case len(line) == 0 || line[0] != d:
	case len(line) == 1:
		delete(l.chats, d.Chat)
	default:
		l.chats[d.Chat] = line[1:]
		heap.Push(&l.ready, line[1])
	}
}

// isFull reports whether new events have to wait in the log. Deliveries that the receiver has rejected don't count, because only a later
// event can show soon that it works again.
func (l *deliveryLane) isFull() bool {
	if l == nil || len(l.all) < maxLoaded {
		return false
	}

	untried := 0
	for _, d := range l.all {
		if d.Chat != 0 && d.Attempts == 0 {
			untried++
		}
	}
	return untried >= maxLoaded
}

// holdLog makes the logLane wait for the retry of a delivery until end, and reports whether it does. Waiting is pointless if other events
// are out of order already.
func (l *deliveryLane) holdLog(d *delivery, end time.Time) bool {
	if end.IsZero() {
		return false
	}
	for _, other := range l.all {
		if other != d && (other.Chat == 0 || other.Tries > 0) {
			return false
		}
	}

	l.holdEnd = end
	return true
}

// releaseLog ends the wait that holdLog has begun.
func (l *deliveryLane) releaseLog() {
	if log := l.queue.logLane(l.webhook); log != nil && !l.holdEnd.IsZero() {
		defer log.expedite(time.Now())
	}
	l.holdEnd = time.Time{}
}

// stall records that the lane has deliveries that wait for a sign that the endpoint works.
func (l *deliveryLane) stall() {
	if l.endpoint.stalled == nil {
		l.endpoint.stalled = make(map[*deliveryLane]struct{})
	}
	l.endpoint.stalled[l] = struct{}{}
}

// earlyStart returns when deliveries may be retried ahead of their schedule. Before that time, they would overtake the one that failed
// last.
func (l *deliveryLane) earlyStart(now time.Time) time.Time {
	return later(now, l.lastFailure.Add(minRetryPause))
}

// resume retries the deliveries ahead of their schedule. accepted is true if the endpoint has just accepted an event.
func (l *deliveryLane) resume(accepted bool) {
	if l.isStopped() {
		return
	}

	now := time.Now()
	p := l.policy(l.hook)
	for _, d := range slices.Concat(l.sending, l.ready) {
		*d = p.early(*d, l.earlyStart(now))
		if accepted {
			*d = blame(*d, now)
		}
	}

	if heap.Init(&l.ready); len(l.ready) > 0 {
		l.expedite(l.ready[0].due)
	}
}
