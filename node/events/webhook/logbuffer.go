package webhook

import (
	"cmp"
	"slices"

	"session-manager/node/account"
)

// A logLane gets new events from memory while it keeps up, and otherwise reads them from the log in batches. So its memory doesn't grow
// with its backlog.

const (
	// maxBatch limits the events in a lane's buffer, and those per read of the log.
	maxBatch = 64
	// maxBatchBytes limits the size of these events, unless there is only one. A worker keeps its batch while a call hangs.
	maxBatchBytes = 256 << 10
	// firstReadLimit is how many events a lane reads before it knows their size.
	firstReadLimit = 4
)

// batch holds the events of the log from some point up to a sequence number. The log may have gaps.
type batch struct {
	events []account.Event
	upTo   int64
}

// logBuffer holds the events that follow those with the worker.
type logBuffer struct {
	batch
	bytes     int64 // reserved in pools.queuedBytes
	readLimit int   // how many events the next read of the log asks for; 0: firstReadLimit
}

// eventSize estimates the memory that an event takes, in bytes.
func eventSize(e *account.Event) int { return len(e.Payload) + 256 }

// enqueue buffers an event that was just stored. before is the sequence of the previous event.
func (l *logLane) enqueue(e account.Event, before int64) {
	b := &l.buffer
	if b.upTo < before || b.upTo >= e.Sequence || l.head.tries > 0 {
		return // it will be read from the log, or already was
	}

	size := int64(eventSize(&e))
	isFull := len(b.events) == maxBatch || len(b.events) > 0 && b.bytes+size > maxBatchBytes
	if isFull || !l.queue.dispatcher.pools.queuedBytes.TryAcquire(l.queue.holder(), size) {
		return
	}

	if l.cursor == before {
		l.oldest = e.StoredAt
	}
	b.events = append(b.events, e)
	b.upTo = e.Sequence
	b.bytes += size
}

// takeBuffer empties the buffer and returns its events.
func (l *logLane) takeBuffer() batch {
	taken := l.buffer.batch
	if l.buffer.bytes > 0 {
		l.queue.dispatcher.pools.queuedBytes.Release(l.queue.holder(), l.buffer.bytes)
	}

	l.buffer.events = nil
	l.buffer.bytes = 0
	return taken
}

// dropBuffer discards the events in memory. They are still in the log.
func (l *logLane) dropBuffer() {
	l.takeBuffer()
	l.buffer.upTo = l.cursor
}

// nextBatch returns the events after the cursor, from memory or from the log.
func (l *logLane) nextBatch(w *worker) (batch, error) {
	next := l.takeBuffer()
	if len(next.events) > 0 {
		return next, nil
	}

	next, err := l.read(w, next.upTo)
	if err == nil {
		l.buffer.upTo = next.upTo
	}
	return next, err
}

// read reads the events after a sequence from the log.
func (l *logLane) read(w *worker, after int64) (batch, error) {
	last := l.queue.last // taken before the read, which may miss events stored meanwhile
	if after >= last {
		return batch{upTo: after}, nil
	}

	var events []account.Event
	limit := cmp.Or(l.buffer.readLimit, firstReadLimit)
	err := w.callStore(func() (err error) {
		events, err = l.queue.log.Events(w.ctx, after, limit)
		return err
	})
	if err != nil || len(events) == 0 {
		return batch{upTo: last}, err
	}

	fit, total := measureBatch(events)
	l.buffer.readLimit = min(max(maxBatchBytes*len(events)/total, 1), maxBatch)
	if fit < len(events) || len(events) == limit {
		events = slices.Delete(events, fit, len(events))
		last = min(last, events[fit-1].Sequence)
	}

	// Publish will report later events in a moment.
	return batch{slices.DeleteFunc(events, func(e account.Event) bool { return e.Sequence > last }), last}, nil
}

// measureBatch returns how many of the first events fit into maxBatchBytes, but at least one, and the size of all events.
func measureBatch(events []account.Event) (fit, total int) {
	for i := range events {
		if total += eventSize(&events[i]); total <= maxBatchBytes || i == 0 {
			fit++
		}
	}
	return fit, total
}
