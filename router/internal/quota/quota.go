// Package quota keeps one caller, or one account, from taking all of a node.
//
//	Shares     how much all callers take of something at a time, and how much of that one key may have
//	InFlight   requests under way of each account
//	Rates      requests a second of each key and each account
package quota

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/golang-lru/v2/simplelru"
	"golang.org/x/time/rate"

	"session-manager/node/ownership"
)

// Shares bound what all callers take of something at a time, such as bytes of bodies. One key may have a part of it. The zero value is
// ready, and safe for concurrent use.
type Shares struct {
	mu    sync.Mutex // guards what follows
	taken int64
	byKey map[string]int64 // by the key's name; "": of callers who need none
}

// Take takes n: of most that there are, and of share for one key. Callers who need no key, "", may have all.
func (s *Shares) Take(key string, n, most, share int64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.taken+n > most || key != "" && s.byKey[key]+n > max(share, 1) {
		return false
	}
	if s.byKey == nil {
		s.byKey = make(map[string]int64)
	}
	s.taken += n
	s.byKey[key] += n
	return true
}

// GiveBack returns what was taken.
func (s *Shares) GiveBack(key string, n int64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.taken -= n
	if s.byKey[key] -= n; s.byKey[key] == 0 {
		delete(s.byKey, key)
	}
}

// Load returns how much is taken.
func (s *Shares) Load() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.taken
}

// Most is the share of a key that leaves a quarter to others.
func Most(all int64) int64 { return max(all*3/4, 1) }

// InFlight bounds the requests under way of each account. It is safe for concurrent use.
type InFlight struct {
	most   int64
	shards [32]shard
}

type shard struct {
	mu      sync.Mutex // guards what follows; a Tally rises under it, and falls without it
	tallies map[ownership.Cliente]*Tally
	prune   int // how many tallies there may be before those at 0 are dropped
}

// Tally counts the requests under way of one account.
type Tally struct{ underWay atomic.Int64 }

// fewTallies are not worth pruning.
const fewTallies = 64

// NewInFlight returns a bound of so many requests of one account.
func NewInFlight(most int) *InFlight {
	f := &InFlight{most: int64(most)}
	for i := range f.shards {
		f.shards[i] = shard{tallies: make(map[ownership.Cliente]*Tally), prune: fewTallies}
	}
	return f
}

// Begin counts one more request. It returns nil if there are too many; else the caller ends it once.
func (f *InFlight) Begin(c ownership.Cliente) *Tally {
	s := &f.shards[uint64(c)%uint64(len(f.shards))]
	s.mu.Lock()
	defer s.mu.Unlock()
	t := s.tallies[c]
	if t == nil {
		t = s.add(c)
	}
	if t.underWay.Load() >= f.most {
		return nil
	}
	t.underWay.Add(1)
	return t
}

// End counts one request less.
func (t *Tally) End() { t.underWay.Add(-1) }

// add makes the tally of an account, and forgets those at 0 where there are many. The caller holds mu.
func (s *shard) add(c ownership.Cliente) *Tally {
	if len(s.tallies) >= s.prune {
		for c, t := range s.tallies {
			if t.underWay.Load() == 0 {
				delete(s.tallies, c)
			}
		}
		s.prune = max(fewTallies, 2*len(s.tallies))
	}
	t := new(Tally)
	s.tallies[c] = t
	return t
}

// Rates bound how many requests of one key, and of one account, a node takes a second. A second's worth may come at once. It is safe for
// concurrent use.
type Rates struct {
	most float64

	mu      sync.Mutex // guards buckets
	buckets *simplelru.LRU[bucket, *rate.Limiter]
}

// bucket is whose requests a limiter counts: a key's, or an account's.
type bucket struct {
	key     string
	cliente ownership.Cliente
}

// mostBuckets are remembered; the limiter of a silent caller is full again anyway.
const mostBuckets = 1 << 16

// NewRates returns a bound of so many requests a second; 0: nil.
func NewRates(most float64) *Rates {
	if most == 0 {
		return nil
	}
	buckets, err := simplelru.NewLRU[bucket, *rate.Limiter](mostBuckets, nil)
	if err != nil {
		panic(err) // the size is a constant above 0
	}
	return &Rates{most: most, buckets: buckets}
}

// Wait counts a request, and returns 0 if it is within its bounds, else how long the caller has to wait before it repeats it.
func (r *Rates) Wait(key string, c ownership.Cliente) time.Duration {
	for _, of := range []bucket{{key: key}, {cliente: c}} {
		if of == (bucket{}) {
			continue
		}
		now := time.Now()
		if place := r.limiter(of).ReserveN(now, 1); place.DelayFrom(now) > 0 {
			wait := place.DelayFrom(now)
			place.CancelAt(now)
			return wait
		}
	}
	return 0
}

func (r *Rates) limiter(of bucket) *rate.Limiter {
	r.mu.Lock()
	defer r.mu.Unlock()
	l, ok := r.buckets.Get(of)
	if !ok {
		l = rate.NewLimiter(rate.Limit(r.most), max(1, int(r.most)))
		r.buckets.Add(of, l)
	}
	return l
}
