package main

import (
	"bytes"
	"io"
	"os"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// maxQueuedBytes limits the output that is waiting to be written. It is enough for a few thousand lines.
	maxQueuedBytes = 1 << 20
	// flushTimeout is how long an exiting node waits for its remaining output to be written.
	flushTimeout = time.Second
)

// asyncWriter forwards lines to a writer that may stall or fail, without ever blocking its callers. Lines that the
// writer doesn't accept in time are dropped and counted.
//
// A background goroutine does the writing. Close stops it.
type asyncWriter struct {
	dst       io.Writer
	onDropped func(n uint64) // called when writing resumes after lines were dropped
	dropped   atomic.Uint64
	reported  uint64 // dropped lines already passed to onDropped; used only by run
	wake      chan struct{}
	done      chan struct{}

	mu     sync.Mutex // guards the fields below
	queued []byte
	closed bool
}

func newAsyncWriter(dst io.Writer, onDropped func(n uint64)) *asyncWriter {
	w := &asyncWriter{dst: dst, onDropped: onDropped, wake: make(chan struct{}, 1), done: make(chan struct{})}
	go w.run()
	return w
}

// Write queues one line. It never fails or blocks.
func (w *asyncWriter) Write(line []byte) (int, error) {
	w.mu.Lock()
	full := w.closed || len(w.queued)+len(line) > maxQueuedBytes
	if !full {
		w.queued = append(w.queued, line...)
	}
	w.mu.Unlock()
	if full {
		w.dropped.Add(1)
	} else {
		w.notify()
	}
	return len(line), nil
}

// Dropped returns the number of dropped lines.
func (w *asyncWriter) Dropped() uint64 { return w.dropped.Load() }

// Close waits up to flushTimeout for the queued lines to be written. Later lines are dropped.
func (w *asyncWriter) Close() {
	w.mu.Lock()
	w.closed = true
	w.mu.Unlock()
	w.notify()
	select {
	case <-w.done:
		return
	case <-time.After(flushTimeout):
	}
	if f, ok := w.dst.(*os.File); ok && f.SetWriteDeadline(time.Now()) == nil {
		<-w.done
	}
}

func (w *asyncWriter) notify() {
	select {
	case w.wake <- struct{}{}:
	default:
	}
}

func (w *asyncWriter) run() {
	defer close(w.done)
	var batch []byte
	for range w.wake {
		for {
			w.mu.Lock()
			batch, w.queued = w.queued, batch[:0]
			closed := w.closed
			w.mu.Unlock()
			if len(batch) == 0 && closed {
				return
			}
			if len(batch) == 0 {
				break
			}
			w.writeBatch(batch)
		}
	}
}

// writeBatch writes a batch of lines. After a failed write it drops the rest, because a closed pipe doesn't recover.
func (w *asyncWriter) writeBatch(batch []byte) {
	n, err := w.dst.Write(batch)
	if err != nil {
		w.dropped.Add(uint64(bytes.Count(batch[n:], []byte("\n"))))
		return
	}
	if dropped := w.dropped.Load(); dropped > w.reported {
		since := dropped - w.reported
		w.reported = dropped
		w.onDropped(since)
	}
}
