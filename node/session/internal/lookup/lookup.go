// Package lookup resolves phone numbers to WhatsApp accounts.
//
// Start with Resolver, which queries WhatsApp on behalf of one account. It batches concurrent lookups, paces background
// ones, and stops while WhatsApp throttles the account (queue.go). A Cache holds the results, separately for each
// account. query.go builds and parses the stanzas.
package lookup

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// maxBatch is the maximum number of phone numbers in a query. The official client uses it when it imports an
	// address book.
	maxBatch = 50
	// queryTimeout is how long WhatsApp may take to respond to a query.
	queryTimeout = 10 * time.Second
	// minInterval is the minimum time between a query and the next background query.
	minInterval = time.Second
	// dailyLimit limits the uncached numbers of background lookups in 24 hours. WhatsApp bans accounts that check lists
	// of strangers, and doesn't publish its threshold.
	dailyLimit = 1000
	// defaultBackoff applies if WhatsApp throttles lookups without specifying a backoff. maxBackoff caps one that it
	// specifies.
	defaultBackoff, maxBackoff = time.Minute, 24 * time.Hour
)

// ErrNoResponse means that WhatsApp did not respond in time.
var ErrNoResponse = errors.New("the number query timed out")

// ThrottledError means that WhatsApp is throttling the account's lookups.
type ThrottledError struct{ Left time.Duration }

func (e *ThrottledError) Error() string {
	return "WhatsApp has paused number lookups for this account for " + e.Left.Round(time.Second).String()
}

// DailyLimitError means that the daily limit of background lookups has been reached.
type DailyLimitError struct{ Left time.Duration }

func (e *DailyLimitError) Error() string {
	return "this account has reached its limit of number lookups; retry in " + e.Left.Round(time.Second).String()
}

// Source connects a Resolver to WhatsApp and to the account's store.
type Source interface {
	// Query asks WhatsApp for the numbers. It returns a *RejectedError if WhatsApp rejects the whole query.
	Query(ctx context.Context, numbers []string) (map[string]Result, error)
	// Save stores the accounts that were found, keyed by the requested number.
	Save(ctx context.Context, found map[string]Registration) error
}

// Resolver looks up numbers for one account, one query at a time. It is safe for concurrent use.
type Resolver struct {
	cache   *Cache
	section atomic.Uint64 // this Resolver's section of the cache
	source  Source
	lock    chan struct{} // capacity 1: held during a query

	mu          sync.Mutex // guards the fields below
	pending     []*request
	backoffEnd  time.Time // end of WhatsApp's backoff
	lastQuery   time.Time // when the last query ended
	windowStart time.Time // start of the current 24-hour window
	used        int       // background lookups in that window
}

// NewResolver returns a Resolver that queries source and keeps the results in cache.
func NewResolver(cache *Cache, source Source) *Resolver {
	r := &Resolver{cache: cache, source: source, lock: make(chan struct{}, 1)}
	r.section.Store(cache.newSection())
	return r
}

// Reset empties the cache, clears WhatsApp's backoff and restarts the daily limit. Call it when another account is
// linked.
func (r *Resolver) Reset() {
	r.section.Store(r.cache.newSection())
	r.mu.Lock()
	defer r.mu.Unlock()
	r.backoffEnd, r.windowStart = time.Time{}, time.Time{}
}

// Find resolves a number for a message, without pacing or the daily limit. It returns the zero Registration if the number has
// no account. It fails with a *ThrottledError, ErrNoResponse, or an error of the Source or of ctx.
func (r *Resolver) Find(ctx context.Context, number string) (Registration, error) {
	results, err := r.find(ctx, []string{number}, true)
	if err != nil {
		return Registration{}, err
	}
	return results[0].Registration, results[0].Err
}

// Check resolves numbers as background lookups. In addition to Find's errors, it may return a *DailyLimitError.
func (r *Resolver) Check(ctx context.Context, numbers []string) ([]Result, error) {
	return r.find(ctx, numbers, false)
}

func (r *Resolver) find(ctx context.Context, numbers []string, urgent bool) ([]Result, error) {
	results := make([]Result, len(numbers))
	var missing []int
	for i, n := range numbers {
		p, ok := r.cached(n)
		if results[i].Registration = p; !ok {
			missing = append(missing, i)
		}
	}
	if len(missing) == 0 {
		return results, nil
	}
	requests := make([]*request, 0, len(missing))
	for _, i := range missing {
		requests = append(requests, &request{number: numbers[i], form: numbers[i], urgent: urgent, done: make(chan struct{})})
	}
	if err := r.enqueue(requests, urgent); err != nil {
		return nil, err
	}
	defer r.withdraw(requests)
	for n, q := range requests {
		if err := r.await(ctx, q); err != nil {
			return nil, err
		}
		if results[missing[n]] = q.result; errors.Is(q.result.Err, errQueryFailed) {
			return nil, q.result.Err
		}
	}
	return results, nil
}
