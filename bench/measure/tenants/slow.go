package tenants

import (
	"context"
	"net/http"
	"sync/atomic"

	"session-manager/bench/testkit"
)

// acceptedTrickles is the number of pauses after which a transfer counts as open. One that the node rejects ends sooner.
const acceptedTrickles = 2

// slowReader is a file that comes in a burst and then trickles until ctx ends.
type slowReader struct {
	ctx      context.Context
	burst    int           // bytes left until the trickle begins
	open     *atomic.Int64 // counts the transfer while it trickles
	trickles int
}

func (r *slowReader) Read(p []byte) (int, error) {
	if r.burst == 0 {
		if err := testkit.Sleep(r.ctx, trickleInterval); err != nil {
			return 0, err
		}
		if r.trickles++; r.trickles == acceptedTrickles {
			r.open.Add(1)
			context.AfterFunc(r.ctx, func() { r.open.Add(-1) })
		}
		r.burst = trickleBytes
	}
	n := min(len(p), r.burst)
	clear(p[:n])
	r.burst -= n
	return n, nil
}

// flushWriter sends each write immediately.
type flushWriter struct{ http.ResponseWriter }

func (w flushWriter) Write(p []byte) (int, error) {
	n, err := w.ResponseWriter.Write(p)
	if err != nil {
		return n, err
	}
	return n, http.NewResponseController(w.ResponseWriter).Flush()
}
