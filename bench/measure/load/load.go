// Package load is a closed-loop HTTP load generator: each of many persistent connections sends its next request when
// the previous response has arrived. It has to share a small machine with the server under test, so it does little
// work. Requests are prebuilt bytes, responses are parsed only far enough to find their end, and latencies are stored
// unprocessed.
package load

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Options describes a load. It ends after For or after Requests, whichever comes first; at least one must be set.
type Options struct {
	Addresses   []string // host:port; connections are spread over them
	Connections int
	For         time.Duration
	Requests    int // total over all connections
	// Next returns the wire form (see Request) of a connection's n-th request, counting from 0. It is called
	// concurrently, and its result is not modified.
	Next func(connection, n int) []byte
	// OnResponse, if not nil, is called concurrently for every response. The body is valid only until it returns.
	OnResponse func(connection, n, status int, body []byte)
}

// Run generates the load and waits for the last responses. If ctx is done first, it aborts the requests in flight and
// returns an error.
func Run(ctx context.Context, o Options) (*Result, error) {
	switch {
	case len(o.Addresses) == 0 || o.Connections < 1 || o.Next == nil:
		return nil, errors.New("load: Addresses, Connections and Next are required")
	case o.For <= 0 && o.Requests <= 0:
		return nil, errors.New("load: For or Requests is required")
	}
	start := time.Now()
	limit := &budget{requests: int64(o.Requests)}
	if o.For > 0 {
		limit.end = start.Add(o.For)
	}
	workers := make([]*worker, o.Connections)
	var wg sync.WaitGroup
	for i := range workers {
		workers[i] = &worker{o: &o, number: i, address: o.Addresses[i%len(o.Addresses)], statuses: make(map[int]int)}
		wg.Go(func() { workers[i].run(ctx, limit) })
	}
	wg.Wait()
	r := &Result{Took: time.Since(start), Statuses: make(map[int]int)}
	for _, c := range workers {
		for status, n := range c.statuses {
			r.Statuses[status] += n
		}
		r.Broken += c.broken
		if r.Err == nil {
			r.Err = c.err
		}
		r.Latency = append(r.Latency, c.latency...)
	}
	slices.Sort(r.Latency)
	return r, context.Cause(ctx)
}

// budget limits the requests of all connections together.
type budget struct {
	end      time.Time // zero means no time limit
	requests int64     // 0 means no limit
	taken    atomic.Int64
}

// take reports whether another request may be sent, and counts it.
func (b *budget) take(now time.Time) bool {
	if !b.end.IsZero() && !now.Before(b.end) {
		return false
	}
	return b.requests == 0 || b.taken.Add(1) <= b.requests
}
