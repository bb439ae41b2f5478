package database

import (
	"context"
	"time"
)

// Batcher batches writes. It calls write a short time after schedule, so that everything that arrives within that time,
// for all accounts of the node, is written in one statement.
type Batcher struct {
	every time.Duration
	write func()
	wake  chan struct{}      // capacity 1: there is something to write
	asked chan chan struct{} // requests from flush; each channel is closed after the write
	quit  chan struct{}
	done  chan struct{}
}

// StartBatcher starts a gatherer. The caller must call close.
func StartBatcher(every time.Duration, write func()) *Batcher {
	g := &Batcher{
		every: every, write: write, wake: make(chan struct{}, 1), asked: make(chan chan struct{}),
		quit: make(chan struct{}), done: make(chan struct{}),
	}
	go g.run()
	return g
}

// Schedule schedules a write.
func (b *Batcher) Schedule() {
	select {
	case b.wake <- struct{}{}:
	default:
	}
}

func (b *Batcher) run() {
	defer close(b.done)
	for {
		var asked chan struct{}
		select {
		case <-b.wake:
		case asked = <-b.asked:
		case <-b.quit:
			b.write()
			return
		}
		if asked == nil {
			timer := time.NewTimer(b.every)
			select {
			case <-timer.C:
			case asked = <-b.asked:
			case <-b.quit:
			}
			timer.Stop()
		}
		b.write()
		if asked != nil {
			close(asked)
		}
	}
}

// Flush writes at once, and returns when that is done or ctx ends.
func (b *Batcher) Flush(ctx context.Context) {
	written := make(chan struct{})
	select {
	case b.asked <- written:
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

// Close writes what is left and stops the gatherer.
func (b *Batcher) Close() {
	close(b.quit)
	<-b.done
}
