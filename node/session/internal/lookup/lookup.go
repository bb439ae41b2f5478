// Package lookup resolves phone numbers to WhatsApp accounts.
//
// A Cache caches results, separately for each account. A Resolver queries WhatsApp on behalf of one account: it batches concurrent
// look-ups, paces background ones, and stops while WhatsApp throttles the account. forms.go lists the countries whose numbers
// have two national forms, and query.go builds and parses the stanzas.
package lookup

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// batch is how many numbers a query asks for at most, as the official client does when it imports an address book.
	batch = 50
	// timeout is how long WhatsApp may take for a query.
	timeout = 10 * time.Second
	// pace is the minimum interval before a background query.
	pace = time.Second
	// daily limits the uncached numbers of background look-ups in 24 hours. WhatsApp bans accounts that check lists of strangers,
	// and publishes no figure.
	daily = 1000
	// pause is the backoff if WhatsApp throttles look-ups without naming one, and maxPause the longest that is
	// honoured.
	pause, maxPause = time.Minute, 24 * time.Hour
)

// ErrNoAnswer means that WhatsApp did not answer in time.
var ErrNoAnswer = errors.New("WhatsApp did not answer a look-up in time")

// ThrottledError means that WhatsApp throttles the account's look-ups.
type ThrottledError struct{ Left time.Duration }

func (e *ThrottledError) Error() string {
	return "WhatsApp answers no look-ups of this account for " + e.Left.Round(time.Second).String()
}

// SpentError means that the daily limit of background look-ups is used up.
type SpentError struct{ Left time.Duration }

func (e *SpentError) Error() string {
	return "this account looks up no more numbers for " + e.Left.Round(time.Second).String()
}

// Line is an account's connection to WhatsApp and to its store.
type Line interface {
	// Ask queries WhatsApp for the numbers. It returns a *Refusal if WhatsApp rejects the whole query.
	Ask(ctx context.Context, numbers []string) (map[string]Answer, error)
	// Keep stores the accounts that were found, by the number that was asked for.
	Keep(ctx context.Context, found map[string]Person) error
}

// Resolver looks up numbers for one account, one query at a time. It is safe for concurrent use.
type Resolver struct {
	book    *Cache
	section atomic.Uint64 // of book
	line    Line
	turn    chan struct{} // capacity 1: held during a query

	mu      sync.Mutex // guards what follows
	waiting []*question
	until   time.Time // end of WhatsApp's backoff
	last    time.Time // when the last query ended
	since   time.Time // start of the present 24 hours
	spent   int       // background look-ups since then
}

// NewResolver returns a Resolver that queries over line and caches in book.
func NewResolver(book *Cache, line Line) *Resolver {
	d := &Resolver{book: book, line: line, turn: make(chan struct{}, 1)}
	d.section.Store(book.newSection())
	return d
}

// Reset empties the cache, and ends WhatsApp's backoff and the present 24 hours. Call it when another account is linked.
func (d *Resolver) Reset() {
	d.section.Store(d.book.newSection())
	d.mu.Lock()
	defer d.mu.Unlock()
	d.until, d.since = time.Time{}, time.Time{}
}

// Find resolves a number for a message. It returns the zero Person if the number has no account. Pace and daily limit don't apply.
// Errors are a *ThrottledError, ErrNoAnswer, an error of the line, or that of ctx.
func (d *Resolver) Find(ctx context.Context, number string) (Person, error) {
	answers, err := d.find(ctx, []string{number}, true)
	if err != nil {
		return Person{}, err
	}
	return answers[0].Person, answers[0].Err
}

// Check resolves numbers in the background. Beside Find's errors it returns a *SpentError.
func (d *Resolver) Check(ctx context.Context, numbers []string) ([]Answer, error) {
	return d.find(ctx, numbers, false)
}

func (d *Resolver) find(ctx context.Context, numbers []string, urgent bool) ([]Answer, error) {
	answers := make([]Answer, len(numbers))
	var missing []int
	for i, n := range numbers {
		p, ok := d.cached(n)
		if answers[i].Person = p; !ok {
			missing = append(missing, i)
		}
	}
	if len(missing) == 0 {
		return answers, nil
	}
	questions := make([]*question, 0, len(missing))
	for _, i := range missing {
		questions = append(questions, &question{number: numbers[i], form: numbers[i], urgent: urgent, done: make(chan struct{})})
	}
	if err := d.put(questions, urgent); err != nil {
		return nil, err
	}
	defer d.withdraw(questions)
	for n, q := range questions {
		if err := d.await(ctx, q); err != nil {
			return nil, err
		}
		if answers[missing[n]] = q.answer; errors.Is(q.answer.Err, errAll) {
			return nil, q.answer.Err
		}
	}
	return answers, nil
}
