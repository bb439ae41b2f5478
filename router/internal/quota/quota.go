// Package quota has the limits that apply to each caller or account separately. [InFlight] limits concurrent requests per account, and
// [Rates] limits requests per second. Package fair divides the resources that they share.
package quota

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"
	"golang.org/x/time/rate"

	"session-manager/node/ownership"
)

// InFlight limits the concurrent requests of each account. It is safe for concurrent use.
type InFlight struct {
	limit  int64
	shards [32]shard
}

type shard struct {
	mu       sync.Mutex // guards the fields below; a Counter is incremented with it, and decremented without
	counters map[ownership.Cliente]*Counter
	prune    int // number of counters at which idle ones are dropped
}

// Counter counts one account's requests in flight.
type Counter struct{ inFlight atomic.Int64 }

// minPruneSize is the number of counters below which pruning isn't worthwhile.
const minPruneSize = 64

// NewInFlight returns an InFlight that allows limit requests per account.
func NewInFlight(limit int) *InFlight {
	f := &InFlight{limit: int64(limit)}
	for i := range f.shards {
		f.shards[i] = shard{counters: make(map[ownership.Cliente]*Counter), prune: minPruneSize}
	}
	return f
}

// Begin counts a request. It returns nil if the account is at its limit; otherwise the caller must call End once.
func (f *InFlight) Begin(c ownership.Cliente) *Counter {
	s := &f.shards[uint64(c)%uint64(len(f.shards))]
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.counters[c]
	if t == nil {
		t = s.add(c)
	}
	if t.inFlight.Load() >= f.limit {
		return nil
	}
	t.inFlight.Add(1)
	return t
}

// End marks a request as finished.
func (t *Counter) End() { t.inFlight.Add(-1) }

// add creates an account's counter, first dropping idle ones if there are many. The caller holds mu.
func (s *shard) add(c ownership.Cliente) *Counter {
	if len(s.counters) >= s.prune {
		for c, t := range s.counters {
			if t.inFlight.Load() == 0 {
				delete(s.counters, c)
			}
		}
		s.prune = max(minPruneSize, 2*len(s.counters))
	}
	t := new(Counter)
	s.counters[c] = t
	return t
}

// Rates limits the requests per second of each key and each account on this node, with a burst of one second. It is
// safe for concurrent use.
type Rates struct {
	limit float64

	mu      sync.Mutex // guards buckets
	buckets *simplelru.LRU[bucket, *rate.Limiter]
}

// bucket identifies a limiter: either a key's or an account's.
type bucket struct {
	key     string
	cliente ownership.Cliente
}

// maxBuckets limits the cached limiters. Evicting an idle one loses nothing, because it has refilled.
const maxBuckets = 1 << 16

// NewRates returns a limit of the given requests per second, or nil for 0.
func NewRates(limit float64) *Rates {
	if limit == 0 {
		return nil
	}
	buckets, err := simplelru.NewLRU[bucket, *rate.Limiter](maxBuckets, nil)
	if err != nil {
		panic(err) // the size is a positive constant
	}
	return &Rates{limit: limit, buckets: buckets}
}

// Wait counts a request. It returns 0 if the request is allowed, and otherwise how long the caller should wait before
// retrying.
func (r *Rates) Wait(key string, c ownership.Cliente) time.Duration {
	for _, b := range []bucket{{key: key}, {cliente: c}} {
		if b == (bucket{}) {
			continue
		}
		now := time.Now()
		if reservation := r.limiter(b).ReserveN(now, 1); reservation.DelayFrom(now) > 0 {
			wait := reservation.DelayFrom(now)
			reservation.CancelAt(now)
			return wait
		}
	}
	return 0
}

func (r *Rates) limiter(b bucket) *rate.Limiter {
	r.mu.Lock()
	defer r.mu.Unlock()
	l, ok := r.buckets.Get(b)
	if !ok {
		l = rate.NewLimiter(rate.Limit(r.limit), max(1, int(r.limit)))
		r.buckets.Add(b, l)
	}
	return l
}
