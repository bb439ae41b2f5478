package webhook

import "session-manager/node/account"

// A receiver may respond with 503 to one event only, which would then hold up the log forever. So after some tries, a logLane sends a later
// event as a probe. Several bad events may follow each other, so each probe goes one event further, up to maxBatch.

// probeSearch keeps a lane from reading the same part of the log for every probe.
type probeSearch struct {
	hook *hook
	upTo int64 // hook wants none of the later events up to this sequence
}

// probe sends an event that comes after e, which keeps failing with res. If that call reaches the receiver, the events before it become
// deliveries.
func (l *logLane) probe(w *worker, h *hook, e *account.Event, res result, rest batch) bool {
	found, err := l.nextWanted(w, h, rest, l.head.probes%maxBatch+1)
	switch {
	case err != nil:
		w.readFailed(err)
		return false
	case len(found) == 0 && l.queue.last > l.search.upTo: // a later event has arrived meanwhile
		l.retryIn(0)
		return false
	case len(found) == 0:
		l.head.needsProbe = true
		return false
	case w.hook() == nil:
		return false
	}

	l.head.probes++
	between := found[:len(found)-1]
	probe := &found[len(found)-1]
	if h.asksBot(probe) { // its delivery will serve as the probe
		l.passOver(w, h, e, res, between, res)
		return true
	}

	probeResult := w.call(h, probe, 0, probe.Sequence)
	switch {
	case probeResult.isGone(), probeResult.isAborted():
		l.settle(w, h, probe, probeResult)
		return false
	case probeResult.outcome == unavailable:
		l.recordUnavailable(w, h, probe, probeResult)
		return false
	}

	// An endpoint that has just recovered accepts e too, and then gets all events in order.
	last := res
	if probeResult.outcome == done && len(between) > 0 {
		if last = w.call(h, e, l.head.tries, e.Sequence); l.settle(w, h, e, last) {
			return last.outcome == done
		}
	}

	l.passOver(w, h, e, last, between, res)
	return l.settle(w, h, probe, probeResult) || l.reject(w, h, probe, 0, probeResult)
}

// passOver makes deliveries of an event that keeps failing, and of the later ones that have failed as probes.
func (l *logLane) passOver(w *worker, h *hook, first *account.Event, firstResult result, others []account.Event, res result) {
	l.retryIn(0) // the backoff of the first event doesn't apply to the events after it
	l.retryLater(w, h, first, 0, l.head.tries-1, firstResult)

	res.attempt = nil
	for i := range others {
		l.retryLater(w, h, &others[i], 0, 0, res)
	}
}

// nextWanted returns the first n events that the webhook wants, from rest and then from the log. It returns fewer if n batches of the log
// hold no more or one is for a bot, and none only if there are none at all. Only the last one has its payload.
func (l *logLane) nextWanted(w *worker, h *hook, rest batch, n int) (found []account.Event, err error) {
	if l.search.hook != h {
		l.search = probeSearch{hook: h}
	}

	for batches := 1; ; batches++ {
		for _, e := range rest.events {
			if e.Sequence <= l.search.upTo {
				continue
			}
			skip, _, err := inspect(w, h, &e)
			if err != nil {
				return nil, err
			}
			if skip {
				continue
			}

			if len(found) > 0 {
				found[len(found)-1].Payload = nil
			}
			if found = append(found, e); len(found) == n || h.asksBot(&e) {
				return found, nil
			}
		}

		after := rest.upTo
		if len(found) == 0 {
			after = max(after, l.search.upTo)
			l.search.upTo = after
		} else if batches >= n {
			return found, nil
		}
		if rest, err = l.read(w, after); err != nil || rest.upTo <= after {
			return found, err
		}
	}
}
