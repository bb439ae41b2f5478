package lookup

import (
	"context"
	"errors"
	"slices"
	"time"

	"session-manager/node/lib/numberform"
)

// request is a number waiting to be looked up.
type request struct {
	number   string
	form     string // the form to query next: the number as given, then its other national form
	urgent   bool   // a message is waiting for the result
	canceled bool   // the caller has given up; guarded by Resolver.mu
	done     chan struct{}
	result   Result // valid once done is closed
}

// enqueue queues requests for the next query. It fails during WhatsApp's backoff, and when the daily limit has been
// reached.
func (r *Resolver) enqueue(requests []*request, urgent bool) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := time.Now()
	if left := r.backoffEnd.Sub(now); left > 0 {
		return &ThrottledError{left}
	}
	if !urgent {
		if now.Sub(r.windowStart) >= 24*time.Hour {
			r.windowStart, r.used = now, 0
		}
		if r.used+len(requests) > dailyLimit {
			return &DailyLimitError{r.windowStart.Add(24 * time.Hour).Sub(now)}
		}
		r.used += len(requests)
	}
	r.pending = append(r.pending, requests...)
	return nil
}

// withdraw removes requests from the queue.
func (r *Resolver) withdraw(requests []*request) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, q := range requests {
		q.canceled = true // a query in flight may requeue it
	}
	r.pending = slices.DeleteFunc(r.pending, func(q *request) bool { return q.canceled })
}

// await waits for the result of q. If no query is in flight, the caller runs the next one for the whole queue.
func (r *Resolver) await(ctx context.Context, q *request) error {
	for {
		lock, paced := r.lock, (<-chan time.Time)(nil)
		if left := r.untilNextQuery(); left > 0 && !q.urgent {
			lock, paced = nil, time.After(left)
		}
		select {
		case <-q.done:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		case <-paced:
		case lock <- struct{}{}:
			r.runQueryFor(ctx, q)
		}
	}
}

// runQueryFor runs a query unless q is done or must wait for the pace. It releases r.lock, which the caller has
// acquired.
func (r *Resolver) runQueryFor(ctx context.Context, q *request) {
	defer func() { <-r.lock }()
	if !q.isDone() && (q.urgent || r.untilNextQuery() <= 0) {
		r.runQuery(ctx)
	}
}

// untilNextQuery returns the time until the next background query may start.
func (r *Resolver) untilNextQuery() time.Duration {
	r.mu.Lock()
	defer r.mu.Unlock()
	return time.Until(r.lastQuery.Add(minInterval))
}

// nextBatch dequeues the requests for the next query, urgent ones first. It completes those that have been cached in
// the meantime.
func (r *Resolver) nextBatch() (requests []*request) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.pending = slices.DeleteFunc(r.pending, func(q *request) bool {
		p, ok := r.cached(q.number)
		if ok && !q.canceled {
			q.complete(Result{Registration: p})
		}
		return ok || q.canceled
	})
	slices.SortStableFunc(r.pending, func(res, b *request) int {
		switch {
		case res.urgent == b.urgent:
			return 0
		case res.urgent:
			return -1
		}
		return 1
	})
	forms := make(map[string]bool, maxBatch)
	var left []*request
	for _, q := range r.pending {
		if forms[q.form] || len(forms) < maxBatch {
			forms[q.form] = true
			requests = append(requests, q)
		} else {
			left = append(left, q)
		}
	}
	r.pending = left
	return requests
}

func (q *request) isDone() bool {
	select {
	case <-q.done:
		return true
	default:
		return false
	}
}

func (q *request) complete(res Result) {
	q.result = res
	close(q.done)
}

// runQuery runs one query. The caller holds r.lock. If the caller's context ends, the requests return to the queue.
func (r *Resolver) runQuery(caller context.Context) {
	requests := r.nextBatch()
	if len(requests) == 0 {
		return
	}
	var forms []string
	for _, q := range requests {
		if !slices.Contains(forms, q.form) {
			forms = append(forms, q.form)
		}
	}
	ctx, cancel := context.WithTimeout(caller, queryTimeout)
	defer cancel()
	results, err := r.source.Query(ctx, forms)
	if err == nil {
		err = r.save(ctx, requests, results)
	}
	if err != nil && caller.Err() == nil && ctx.Err() != nil {
		err = ErrNoResponse
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.lastQuery = time.Now()
	if err != nil && caller.Err() != nil {
		r.pending = append(requests, r.pending...)
		return
	}
	if err = r.throttleLocked(err); errors.As(err, new(*ThrottledError)) {
		requests, r.pending = append(requests, r.pending...), nil // all fail until the backoff is over
	}
	for _, q := range requests {
		res := results[q.form]
		if err != nil {
			res = Result{Err: &queryError{err}}
		}
		res.Err = r.throttleLocked(res.Err)
		other := numberform.Other(q.number)
		if res.Err == nil && !res.Exists() && q.form == q.number && other != "" {
			q.form = other
			r.pending = append(r.pending, q)
			continue
		}
		if res.Err == nil {
			r.cacheResult(q.number, res.Registration)
		}
		if res.Exists() {
			r.cacheResult(res.Phone, res.Registration)
		}
		q.complete(res)
	}
}

// save stores the accounts that were found.
func (r *Resolver) save(ctx context.Context, requests []*request, results map[string]Result) error {
	found := make(map[string]Registration)
	for _, q := range requests {
		if res := results[q.form]; res.Exists() {
			found[q.number] = res.Registration
		}
	}
	if len(found) == 0 {
		return nil
	}
	return r.source.Save(ctx, found)
}

// throttleLocked starts a backoff if err is WhatsApp's throttling, and returns it as a *ThrottledError. Other errors stay as they are.
func (r *Resolver) throttleLocked(err error) error {
	var rejected *RejectedError
	if !errors.As(err, &rejected) || rejected.Code != rateOverLimit && rejected.Backoff == 0 {
		return err
	}
	left := min(rejected.Backoff, maxBackoff)
	if left == 0 {
		left = defaultBackoff
	}
	if until := time.Now().Add(left); until.After(r.backoffEnd) {
		r.backoffEnd = until
	}
	return &ThrottledError{left}
}

// rateOverLimit is WhatsApp's code for too many queries.
const rateOverLimit = 429

// errQueryFailed marks an error that applies to a whole query.
var errQueryFailed = errors.New("the number query failed")

// queryError is the error of a whole query. It matches errQueryFailed.
type queryError struct{ error }

func (e *queryError) Unwrap() []error { return []error{errQueryFailed, e.error} }
