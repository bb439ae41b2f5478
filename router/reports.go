package router

import (
	"sync"
	"time"

	"session-manager/node/ownership"
	"session-manager/router/call"
)

// A send without an idempotency key may be retried until its caller has received the response. Until then, the same
// body counts as the same message. Only the node that received the request sees the response delivered, so it reports
// that to the owner, or to the next owner.
//
// If a report is lost, the same body counts as the same message for a few more minutes. That happens if the owner's
// process exits within 10 ms of the report, and it either received the request itself or restarts under the same name
// before its lease expires.

// sendReport reports to the owner that the caller has received the response. It doesn't block.
func (r *Router) sendReport(req *call.Request, to, epoch string) {
	if to == call.Here {
		r.onReport(req.Cliente, req.Key)
		return
	}
	sent := report{cliente: req.Cliente, key: req.Key, epoch: epoch, since: time.Now()}
	r.reports.remember(to, sent)
	r.peerClient.Report(to, sent.cliente, sent.key)
}

// onReport passes a report to the session, or to the next owner if the session has moved.
func (r *Router) onReport(c ownership.Cliente, key string) {
	if s, _, ok := r.directory().Running(c); ok {
		s.ResponseDelivered(key)
		return
	}
	r.relayReports(report{cliente: c, key: key, since: time.Now()})
}

// report records that the caller of a send received its response. The epoch is that of the session that responded, or
// "" if unknown.
type report struct {
	cliente    ownership.Cliente
	key, epoch string
	since      time.Time
}

// reports holds the reports that an owner may not have received or stored, so that they can be relayed to the next
// owner. There are two cases:
//
//   - A report was sent to another node, whose process exited within storeDelay.
//   - A report was received for a session that has moved.
//
// A node relays each report only once. Otherwise, two nodes that each consider the other the owner would relay it
// forever.
type reports struct {
	mu       sync.Mutex          // guards the fields below
	sent     map[string][]report // recent reports, by node address
	waiting  []report
	relayed  map[string]time.Time // when each key was queued for relaying
	relaying bool                 // a goroutine is running relayLoop
	closed   bool
	work     sync.WaitGroup
}

const (
	// storeDelay is how long an owner may take to store a report. It usually takes 10 ms, but longer if the store is
	// slow.
	storeDelay = 2 * time.Second
	// relayTimeout is how long a report waits for the next owner. A failover takes 8 s.
	relayTimeout = 30 * time.Second
	// relayInterval is the time between checks for the next owner while the directory doesn't change.
	relayInterval = 100 * time.Millisecond
	// relayPauseFactor limits CPU use while the directory changes constantly, as it does during a takeover. After
	// checking all reports, relayLoop pauses for this multiple of the time that the check took.
	relayPauseFactor = 4
	// maxReports is the maximum number of reports that wait for an owner.
	maxReports = 10_000
)

// remember keeps a report that was sent to a node for storeDelay.
func (r *reports) remember(address string, rep report) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.sent == nil {
		r.sent = make(map[string][]report)
	}
	list := r.sent[address]
	old := 0
	for old < len(list) && rep.since.Sub(list[old].since) > storeDelay {
		old++
	}
	r.sent[address] = append(list[old:], rep)
}

// forget removes and returns the recent reports to a node that has left.
func (r *reports) forget(address string) []report {
	r.mu.Lock()
	defer r.mu.Unlock()
	list := r.sent[address]
	delete(r.sent, address)
	return list
}

// enqueue adds reports to those that wait for the next owner. If it returns true, the caller must start relayLoop.
func (r *reports) enqueue(list []report) (start bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, rep := range list {
		if _, again := r.relayed[rep.key]; again || r.closed || len(r.waiting) >= maxReports {
			continue
		}
		if r.relayed == nil {
			r.relayed = make(map[string]time.Time)
		}
		r.relayed[rep.key] = time.Now()
		r.waiting = append(r.waiting, rep)
	}
	if r.relaying || len(r.waiting) == 0 {
		return false
	}
	r.relaying = true
	r.work.Add(1)
	return true
}

// take removes and returns the waiting reports. If it returns nil, relayLoop must exit.
func (r *reports) take() []report {
	r.mu.Lock()
	defer r.mu.Unlock()
	list := r.waiting
	r.waiting = nil
	for key, at := range r.relayed {
		if time.Since(at) > relayTimeout {
			delete(r.relayed, key)
		}
	}
	if len(list) == 0 || r.closed {
		r.relaying = false
		r.work.Done()
		return nil
	}
	return list
}

// putBack requeues reports that couldn't be delivered yet.
func (r *reports) putBack(list []report) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.waiting = append(r.waiting, list...)
}

// close stops relayLoop and waits for it.
func (r *reports) close() {
	r.mu.Lock()
	r.closed = true
	r.mu.Unlock()
	r.work.Wait()
}

// relayReports relays reports to the next owners of their accounts.
func (r *Router) relayReports(list ...report) {
	if r.reports.enqueue(list) {
		go r.relayLoop() // exits when no report is waiting, or on reports.close
	}
}

func (r *Router) relayLoop() {
	for {
		changed := r.directory().Changed()
		list := r.reports.take()
		if list == nil {
			return
		}
		started := time.Now()
		var pending []report
		for _, rep := range list {
			if !r.deliver(rep) && time.Since(rep.since) < relayTimeout {
				pending = append(pending, rep)
			}
		}
		elapsed := time.Since(started)
		r.reports.putBack(pending)
		if len(pending) == 0 {
			continue
		}
		timer := time.NewTimer(relayInterval)
		select {
		case <-changed:
			time.Sleep(min(relayPauseFactor*elapsed, relayInterval))
		case <-timer.C:
		case <-r.ctx.Done():
		}
		timer.Stop()
	}
}

// deliver passes a report to the successor of the session that responded. It returns false if there is no successor
// yet.
func (r *Router) deliver(rep report) bool {
	if s, _, ok := r.directory().Running(rep.cliente); ok {
		s.ResponseDelivered(rep.key)
		return true
	}
	at := r.directory().Locate(rep.cliente)
	if at.Mine || at.Owner == "" || at.Epoch.String() == rep.epoch {
		return false
	}
	r.peerClient.Report(at.Address, rep.cliente, rep.key)
	return true
}
