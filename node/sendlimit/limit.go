package sendlimit

import (
	"runtime"
	"slices"
	"sync"
	"time"

	"session-manager/node/lib/fair"
)

const (
	// warmUp is how long a line must exist before its wait is estimated. While a burst arrives, reading it takes much of the CPU.
	warmUp = 5 * time.Second
	// overloadWait is the wait at which a node counts as overloaded.
	overloadWait = 10 * time.Second
	// overloadMemory is how long it then stays so. That covers a scrape of the metrics, and the pauses between waves of retries.
	overloadMemory = 30 * time.Second
	// burstTime is how long a new line may grow beyond maxPending, so that a single burst can use all connections.
	burstTime = 2 * time.Second
	// fullWait is the wait in a full line. It is too long for any request, but not for an outbox item, which holds no connection.
	fullWait = 24 * time.Hour
)

// DefaultSlots returns this machine's number of slots. They fill SQLite's group commits, and keep the CPUs busy while Postgres commits.
func DefaultSlots() int { return max(128, 16*runtime.GOMAXPROCS(0)) }

// Limit holds a node's slots. It is safe for concurrent use.
type Limit struct {
	slots      *fair.Pool
	maxPending int

	mu           sync.Mutex // guards the fields below, and those of each Account
	pending      int        // sends between Enter and Leave
	waiting      int        // accounts that wait for a slot
	waitingSince time.Time  // when waiting was last 0
	overloadedAt time.Time
	finished     throughput
}

// New returns a Limit with the given number of slots. Busy accounts can't join a line of maxPending sends; 0 means no such limit.
func New(slots, maxPending int) *Limit {
	return &Limit{slots: fair.NewPool(int64(slots)), maxPending: maxPending}
}

// IsOverloaded reports whether a new send has recently had to expect a long wait.
func (l *Limit) IsOverloaded() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return time.Since(l.overloadedAt) < overloadMemory
}

// Waiting returns the number of accounts that wait for a slot.
func (l *Limit) Waiting() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.waiting
}

// isFull reports whether more sends would take the connections or the memory that others need. The caller holds mu.
func (l *Limit) isFull(now time.Time) bool {
	return l.maxPending > 0 && l.pending >= l.maxPending && l.waiting > 0 && now.Sub(l.waitingSince) >= burstTime
}

// estimateWait returns how long the nth pending send of an account will wait, or 0 if that is unknown. Each round serves every waiting
// account once, but the rounds can't hold more sends than there are. The caller holds mu.
func (l *Limit) estimateWait(now time.Time, nth int) time.Duration {
	if l.waiting == 0 || now.Sub(l.waitingSince) < warmUp {
		return 0
	}

	perSecond := l.finished.best(now)
	if perSecond == 0 { // the database has stalled, and the sends will report that
		return 0
	}
	return time.Duration(min(nth*l.waiting, l.pending)) * time.Second / time.Duration(perSecond)
}

// throughput counts the finished sends of each recent second.
type throughput [10]struct {
	second int64
	count  int
}

func (t *throughput) add(now time.Time) {
	bucket := &t[now.Unix()%int64(len(t))]
	if bucket.second != now.Unix() {
		bucket.second = now.Unix()
		bucket.count = 0
	}
	bucket.count++
}

// best returns the average of the better half of the recent seconds. Sends finish in waves, so the best second would promise too much, and
// with an average of all, a short stall would reject sends that can still succeed.
func (t *throughput) best(now time.Time) int {
	counts := make([]int, 0, len(t))
	for _, bucket := range t {
		if now.Unix()-bucket.second < int64(len(t)) {
			counts = append(counts, bucket.count)
		}
	}
	slices.Sort(counts)

	better := counts[len(counts)/2:]
	sum := 0
	for _, count := range better {
		sum += count
	}
	return sum / max(1, len(better))
}
