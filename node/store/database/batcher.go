package database

import (
	"context"
	"time"
)

// Batcher batches writes. It calls its write function a short time after Schedule, so that everything that arrives in
// the meantime, for all accounts of the node, is written in one statement.
type Batcher struct {
	delay   time.Duration
	write   func()
	wake    chan struct{}      // capacity 1: there is something to write
	flushes chan chan struct{} // requests from Flush; each channel is closed after the write
	quit    chan struct{}
	done    chan struct{}
}

// StartBatcher starts a Batcher that calls write after the given delay. The caller must call Close.
func StartBatcher(delay time.Duration, write func()) *Batcher {
	b := &Batcher{
		delay: delay, write: write, wake: make(chan struct{}, 1), flushes: make(chan chan struct{}),
		quit: make(chan struct{}), done: make(chan struct{}),
	}
	go b.run()
	return b
}

// Schedule requests a write. It doesn't block.
func (b *Batcher) Schedule() {
	select {
	case b.wake <- struct{}{}:
	default:
	}
}

func (b *Batcher) run() {
	defer close(b.done)
	for {
		var flushed chan struct{}
		select {
		case <-b.wake:
		case flushed = <-b.flushes:
		case <-b.quit:
			b.write()
			return
		}
		if flushed == nil {
			timer := time.NewTimer(b.delay)
			select {
			case <-timer.C:
			case flushed = <-b.flushes:
			case <-b.quit:
			}
			timer.Stop()
		}
		b.write()
		if flushed != nil {
			close(flushed)
		}
	}
}

// Flush writes immediately, and returns when the write is done or ctx ends.
func (b *Batcher) Flush(ctx context.Context) {
	written := make(chan struct{})
	select {
	case b.flushes <- written:
	case <-b.done:
		return
	case <-ctx.Done():
		return
	}
	select {
	case <-written:
	case <-ctx.Done():
	}
}

// Close writes any pending entries and stops the Batcher.
func (b *Batcher) Close() {
	close(b.quit)
	<-b.done
}
