package lookup

import (
	"context"
	"errors"
	"slices"
	"time"
)

// question is a number waiting to be looked up.
type question struct {
	number string
	form   string // to query next: the number as given, then its other national form
	urgent bool   // a message waits for it
	gone   bool   // the caller has given up; guarded by Resolver.mu
	done   chan struct{}
	answer Answer // once done is closed
}

// put queues questions for the next query. It fails during WhatsApp's backoff, and when the daily limit is used up.
func (d *Resolver) put(questions []*question, urgent bool) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	now := time.Now()
	if left := d.until.Sub(now); left > 0 {
		return &ThrottledError{left}
	}
	if !urgent {
		if now.Sub(d.since) >= 24*time.Hour {
			d.since, d.spent = now, 0
		}
		if d.spent+len(questions) > daily {
			return &SpentError{d.since.Add(24 * time.Hour).Sub(now)}
		}
		d.spent += len(questions)
	}
	d.waiting = append(d.waiting, questions...)
	return nil
}

// withdraw removes questions from the queue.
func (d *Resolver) withdraw(questions []*question) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, q := range questions {
		q.gone = true // a query under way may put it back
	}
	d.waiting = slices.DeleteFunc(d.waiting, func(q *question) bool { return q.gone })
}

// await waits for the answer. If no query is under way, the caller runs the next one, for the whole queue.
func (d *Resolver) await(ctx context.Context, q *question) error {
	for {
		turn, over := d.turn, (<-chan time.Time)(nil)
		if left := d.rest(); left > 0 && !q.urgent {
			turn, over = nil, time.After(left)
		}
		select {
		case <-q.done:
			return nil
		case <-ctx.Done():
			return ctx.Err()
		case <-over:
		case turn <- struct{}{}:
			d.serveFor(ctx, q)
		}
	}
}

// serveFor runs a query unless q has been answered, and releases the turn.
func (d *Resolver) serveFor(ctx context.Context, q *question) {
	defer func() { <-d.turn }()
	if !q.isDone() && (q.urgent || d.rest() <= 0) {
		d.serve(ctx)
	}
}

// rest returns the time until the next background query.
func (d *Resolver) rest() time.Duration {
	d.mu.Lock()
	defer d.mu.Unlock()
	return time.Until(d.last.Add(pace))
}

// take dequeues the questions of the next query, urgent ones first. It answers those that are in the cache by now.
func (d *Resolver) take() (questions []*question) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.waiting = slices.DeleteFunc(d.waiting, func(q *question) bool {
		p, ok := d.cached(q.number)
		if ok && !q.gone {
			q.end(Answer{Person: p})
		}
		return ok || q.gone
	})
	slices.SortStableFunc(d.waiting, func(a, b *question) int {
		switch {
		case a.urgent == b.urgent:
			return 0
		case a.urgent:
			return -1
		}
		return 1
	})
	forms := make(map[string]bool, batch)
	var left []*question
	for _, q := range d.waiting {
		if forms[q.form] || len(forms) < batch {
			forms[q.form] = true
			questions = append(questions, q)
		} else {
			left = append(left, q)
		}
	}
	d.waiting = left
	return questions
}

func (q *question) isDone() bool {
	select {
	case <-q.done:
		return true
	default:
		return false
	}
}

func (q *question) end(a Answer) {
	q.answer = a
	close(q.done)
}

// serve runs one query. The caller holds the turn. If the caller's context ends, the questions return to the queue.
func (d *Resolver) serve(caller context.Context) {
	questions := d.take()
	if len(questions) == 0 {
		return
	}
	var forms []string
	for _, q := range questions {
		if !slices.Contains(forms, q.form) {
			forms = append(forms, q.form)
		}
	}
	ctx, cancel := context.WithTimeout(caller, timeout)
	defer cancel()
	answers, err := d.line.Ask(ctx, forms)
	if err == nil {
		err = d.keep(ctx, questions, answers)
	}
	if err != nil && caller.Err() == nil && ctx.Err() != nil {
		err = ErrNoAnswer
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.last = time.Now()
	if err != nil && caller.Err() != nil {
		d.waiting = append(questions, d.waiting...)
		return
	}
	if err = d.throttleLocked(err); errors.As(err, new(*ThrottledError)) {
		questions, d.waiting = append(questions, d.waiting...), nil // all fail until the backoff is over
	}
	for _, q := range questions {
		a := answers[q.form]
		if err != nil {
			a = Answer{Err: &failed{err}}
		}
		a.Err = d.throttleLocked(a.Err)
		other := Other(q.number)
		if a.Err == nil && !a.Exists() && q.form == q.number && other != "" {
			q.form = other
			d.waiting = append(d.waiting, q)
			continue
		}
		if a.Err == nil {
			d.cache(q.number, a.Person)
		}
		if a.Exists() {
			d.cache(a.Phone, a.Person)
		}
		q.end(a)
	}
}

// keep stores the accounts that were found.
func (d *Resolver) keep(ctx context.Context, questions []*question, answers map[string]Answer) error {
	found := make(map[string]Person)
	for _, q := range questions {
		if a := answers[q.form]; a.Exists() {
			found[q.number] = a.Person
		}
	}
	if len(found) == 0 {
		return nil
	}
	return d.line.Keep(ctx, found)
}

// throttleLocked starts a backoff if err is WhatsApp's throttling, and returns it as a *ThrottledError. Other errors stay as they are.
func (d *Resolver) throttleLocked(err error) error {
	var refused *Refusal
	if !errors.As(err, &refused) || refused.Code != rateOverLimit && refused.Backoff == 0 {
		return err
	}
	left := min(refused.Backoff, maxPause)
	if left == 0 {
		left = pause
	}
	if until := time.Now().Add(left); until.After(d.until) {
		d.until = until
	}
	return &ThrottledError{left}
}

// rateOverLimit is WhatsApp's code for too many queries.
const rateOverLimit = 429

// errAll marks an error of a whole query.
var errAll = errors.New("nobody was looked up")

// failed is the error of a whole query. It matches errAll.
type failed struct{ error }

func (f *failed) Unwrap() []error { return []error{errAll, f.error} }
