package load

import (
	"context"
	"net"
	"time"

	"session-manager/bench/testkit"
)

// Timing of a connection. The product's clients wait 30 s for a response.
const (
	dialTimeout     = 5 * time.Second
	responseTimeout = 35 * time.Second
	deadlineSlack   = time.Second // how stale the deadline may get, since setting it costs time too
	initialBackoff  = 5 * time.Millisecond
	maxBackoff      = 500 * time.Millisecond // between reconnections
)

// worker sends requests on one connection and collects their results.
type worker struct {
	o       *Options
	number  int
	address string

	conn         net.Conn // nil while disconnected
	stopWatching func() bool
	deadlineSet  time.Time // when the connection's deadline was last set
	reader       responseReader

	statuses map[int]int
	latency  []time.Duration
	broken   int
	err      error
}

func (w *worker) run(ctx context.Context, limit *budget) {
	defer w.close()
	backoff := initialBackoff
	now := time.Now()
	for n := 0; ctx.Err() == nil && limit.take(now); n++ {
		start := now
		status, err := w.roundTrip(ctx, n, start)
		now = time.Now()
		if err == nil {
			backoff = initialBackoff
			w.statuses[status]++
			if isSuccess(status) {
				w.latency = append(w.latency, now.Sub(start))
			}
			continue
		}
		w.close()
		if ctx.Err() != nil {
			return // the run was canceled, so this is not a failure
		}
		w.broken++
		if w.err == nil {
			w.err = err
		}
		_ = testkit.Sleep(ctx, backoff) // the loop checks ctx
		backoff = min(2*backoff, maxBackoff)
		now = time.Now()
	}
}

// roundTrip sends one request and reads its response.
func (w *worker) roundTrip(ctx context.Context, n int, now time.Time) (status int, err error) {
	if w.conn == nil {
		if err := w.open(ctx); err != nil {
			return 0, err
		}
	}
	if now.Sub(w.deadlineSet) > deadlineSlack {
		w.deadlineSet = now
		if err := w.conn.SetDeadline(now.Add(responseTimeout)); err != nil {
			return 0, err
		}
		if ctx.Err() != nil { // we may have overwritten the deadline set by the cancellation
			return 0, context.Cause(ctx)
		}
	}
	if _, err := w.conn.Write(w.o.Next(w.number, n)); err != nil {
		return 0, err
	}
	resp, err := w.reader.next(w.conn)
	if err != nil {
		return 0, err
	}
	if w.o.OnResponse != nil {
		w.o.OnResponse(w.number, n, resp.status, resp.body)
	}
	if resp.closing {
		w.close()
	}
	return resp.status, nil
}

func (w *worker) open(ctx context.Context) error {
	d := net.Dialer{Timeout: dialTimeout}
	conn, err := d.DialContext(ctx, "tcp", w.address)
	if err != nil {
		return err
	}
	w.conn, w.deadlineSet = conn, time.Time{}
	w.reader.reset()
	w.stopWatching = context.AfterFunc(ctx, func() { _ = conn.SetDeadline(time.Unix(1, 0)) })
	return nil
}

func (w *worker) close() {
	if w.conn != nil {
		w.stopWatching()
		_ = w.conn.Close()
		w.conn = nil
	}
}
