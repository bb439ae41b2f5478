package send

import (
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/notify"
)

const (
	// returnGrace is how long a turn is kept for a sender that is expected to retry.
	returnGrace = 5 * time.Second
	// maxDirectRun is how many turns in a row direct sends get before a waiting outbox is given one.
	maxDirectRun = 3
)

// pacer gives out an account's turns. It does no I/O, reads no clock, and is safe for concurrent use.
//
// Messages leave in the order of their turns. A direct send takes the next turn if it can wait for it. If it can't, the outbox leaves that
// turn to the caller's retry. The outbox doesn't wait here: it takes a free turn, or gets the time of its next attempt.
type pacer struct {
	changed notify.Change // a turn has ended

	mu       sync.Mutex    // guards the fields below
	interval time.Duration // the pace for which the times below were computed
	waiting  []*turn       // in order of time
	lastSend time.Time

	lastTurn     time.Time // the latest turn that was given out
	jitter       float64   // 0 to 1: the random part of the pause after that turn
	wentToOutbox bool      // that turn went to the outbox
	directRun    int       // the turns of direct sends since the outbox last took one

	keptForDirect time.Time // the outbox takes no free turn before this time
	keptForOutbox time.Time // a turn that the outbox will come back for; zero if there is none
}

// turn is a message's place in the queue.
type turn struct{ at time.Time }

// turnRequest describes a message that asks for a turn.
type turnRequest struct {
	now        time.Time
	interval   time.Duration
	fromOutbox bool
	maxWait    time.Duration // how long the caller wants to wait at most
	timeLeft   time.Duration // how long the request's deadline lets it wait
}

// check returns the *account.PacedError with which take would reject a request. Like take, it keeps a turn for the retry.
func (p *pacer) check(r turnRequest) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	_, err := p.find(r)
	return err
}

// take returns a turn, for which the caller must call end, or an *account.PacedError.
func (p *pacer) take(r turnRequest) (*turn, error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	at, err := p.find(r)
	if err != nil {
		return nil, err
	}

	p.advance(at, r.fromOutbox)
	if r.fromOutbox {
		p.directRun = 0
		p.keptForOutbox = time.Time{}
	} else {
		p.directRun++
		p.keptForDirect = time.Time{}
	}

	t := &turn{at}
	place := len(p.waiting)
	for place > 0 && p.waiting[place-1].at.After(at) {
		place--
	}
	p.waiting = slices.Insert(p.waiting, place, t)
	return t, nil
}

// find returns the time of a request's turn.
func (p *pacer) find(r turnRequest) (time.Time, error) {
	if r.interval != p.interval { // a new setting applies immediately
		p.interval = r.interval
		p.keptForDirect = time.Time{}
		p.keptForOutbox = time.Time{}
		p.lastTurn = p.lastSend
		if n := len(p.waiting); n > 0 {
			p.lastTurn = p.waiting[n-1].at
		}
	}
	if r.interval == 0 {
		return r.now, nil
	}

	pause := r.interval + time.Duration(p.jitter*float64(r.interval)/2)
	next := latest(r.now, p.lastTurn.Add(pause), p.lastSend.Add(r.interval))
	if r.fromOutbox {
		return p.findForOutbox(r.now, next)
	}

	// A direct send always waits out the pause after the outbox's turn. Otherwise a busy outbox would make every first attempt fail.
	if wait := next.Sub(r.now); wait > r.timeLeft || wait > r.maxWait && !p.wentToOutbox {
		p.keptForDirect = next.Add(returnGrace)
		return next, &account.PacedError{Remaining: wait}
	}
	return next, nil
}

// findForOutbox is the part of find for an item of the outbox. next is the first turn that no one has.
func (p *pacer) findForOutbox(now, next time.Time) (at time.Time, err error) {
	isMissed := now.After(p.keptForOutbox) && p.lastSend.Add(p.interval).After(now.Add(returnGrace))
	switch {
	case !p.keptForOutbox.IsZero() && !isMissed:
		at = p.keptForOutbox
	case p.directRun >= maxDirectRun:
		at = next
		p.keptForOutbox = at
		p.advance(at, true)
	default:
		at = latest(next, p.keptForDirect)
	}

	if at.After(now) {
		return at, &account.PacedError{Remaining: at.Sub(now)}
	}
	return now, nil
}

// advance records a turn that was given out.
func (p *pacer) advance(at time.Time, wentToOutbox bool) {
	if at.After(p.lastTurn) {
		p.lastTurn = at
		p.jitter = rand.Float64()
		p.wentToOutbox = wentToOutbox
	}
}

// due returns when a turn's message may leave. That is later than planned if the previous message was late. isFirst is false while another
// message is ahead.
func (p *pacer) due(t *turn) (at time.Time, isFirst bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	return latest(t.at, p.lastSend.Add(p.interval)), p.interval == 0 || p.waiting[0] == t
}

// end removes a turn from the queue. sentAt is zero if its message has given up.
func (p *pacer) end(t *turn, sentAt time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.waiting = slices.DeleteFunc(p.waiting, func(other *turn) bool { return other == t })
	p.lastSend = latest(p.lastSend, sentAt)
	p.changed.Broadcast()
}

func latest(times ...time.Time) time.Time { return slices.MaxFunc(times, time.Time.Compare) }
