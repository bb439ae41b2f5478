// Package tally counts the results of a node's work, to notice lasting failures whose cause no health check covers.
//
// A series of failures begins with a failure, and ends when less than a sixth of the attempts in its last 15 s, or none in its last
// minute, have failed. Once it has lasted a minute, it is reported while at least five of that minute's attempts, and a third, have failed:
//
//	every send fails for 40 s, as in a failover  not reported, because the series is too short
//	every tenth send fails                       not reported, because each series ends immediately
//	every second upload fails                    reported after a minute, and for at most another after the repair
package tally

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
)

// Kind is a kind of work, by the name that reports use.
type Kind string

// The kinds of work.
const (
	Sends    Kind = "sends"
	Files    Kind = "file transfers"
	Forwards Kind = "forwards to other nodes"
	Writes   Kind = "database writes"
)

// NoAccount marks a failure that no account can cause.
const NoAccount = 0

const (
	window      = time.Minute
	recovery    = 15 * time.Second
	bucketSize  = 5 * time.Second
	minFailures = 5

	maxCauses    = 16  // per bucket
	maxCauseSize = 300 // in characters; reports are published in etcd
)

// Tally holds a node's recent results. It is safe for concurrent use, and a nil Tally counts nothing.
type Tally struct {
	mu     sync.Mutex // guards series
	series map[Kind]*series
}

// New returns an empty Tally.
func New() *Tally { return &Tally{series: make(map[Kind]*series)} }

// Record counts one attempt, which has succeeded if err is nil. Callers omit the failures that are known to be a caller's or a tenant's.
// If the account may be the cause, its failures are reported only together with another account's.
func (t *Tally) Record(kind Kind, account int64, err error) {
	if t == nil {
		return
	}

	t.mu.Lock()
	defer t.mu.Unlock()

	if t.series[kind] == nil && err != nil {
		t.series[kind] = &series{first: time.Now()}
	}
	if s := t.series[kind]; s != nil {
		s.add(time.Now(), account, err)
	}
}

// LastFailure returns when a kind of work last failed, or the zero time if it has no series of failures.
func (t *Tally) LastFailure(kind Kind) time.Time {
	t.mu.Lock()
	defer t.mu.Unlock()

	if s := t.series[kind]; s != nil {
		return s.last
	}
	return time.Time{}
}

// Check returns an error if any kind of work keeps failing, and since when. It must be called every few seconds.
func (t *Tally) Check() (since time.Time, err error) {
	t.mu.Lock()
	defer t.mu.Unlock()

	now := time.Now()
	since = now
	var reports []string
	for _, kind := range slices.Sorted(maps.Keys(t.series)) {
		s := t.series[kind]
		s.buckets = slices.DeleteFunc(s.buckets, func(b bucket) bool { return now.Sub(b.start) > window })
		sum := s.sumSince(now.Add(-window))
		latest := s.sumSince(now.Add(-recovery))

		switch {
		case sum.failures == 0, latest.attempts >= 2*minFailures && 6*latest.failures < latest.attempts:
			delete(t.series, kind)
		case s.last.Sub(s.first) >= window && sum.failures >= minFailures && 3*sum.failures >= sum.attempts && sum.account == NoAccount:
			reports = append(reports, fmt.Sprintf("%d of %d %s in the last minute, mostly: %s", sum.failures, sum.attempts, kind, sum.mainCause()))
			if s.first.Before(since) {
				since = s.first
			}
		}
	}

	if len(reports) == 0 {
		return since, nil
	}
	return since, errors.New(strings.Join(reports, "; "))
}

// series has the results since a failure.
type series struct {
	first, last time.Time // of its failures
	buckets     []bucket
}

func (s *series) add(now time.Time, account int64, err error) {
	if len(s.buckets) == 0 || now.Sub(s.buckets[len(s.buckets)-1].start) >= bucketSize {
		s.buckets = append(s.buckets, bucket{start: now})
	}

	b := &s.buckets[len(s.buckets)-1]
	b.attempts++
	if err != nil {
		s.last = now
		text := fmt.Sprintf("%.*s", maxCauseSize, longNumber.ReplaceAllString(err.Error(), "…"))
		b.addFailures(account, 1)
		b.addCause(cause{pattern: number.ReplaceAllString(text, ""), example: text, count: 1})
	}
}

func (s *series) sumSince(start time.Time) (sum bucket) {
	for _, b := range s.buckets {
		if b.start.Before(start) {
			continue
		}

		sum.attempts += b.attempts
		sum.addFailures(b.account, b.failures)
		for _, c := range b.causes {
			sum.addCause(c)
		}
	}
	return sum
}

// bucket has the results of some seconds.
type bucket struct {
	start              time.Time
	attempts, failures int
	account            int64 // the only account with failures, or NoAccount
	causes             []cause
}

// cause counts the errors that differ only in numbers, such as ports.
type cause struct {
	pattern, example string
	count            int
}

var (
	number     = regexp.MustCompile(`\d+`)
	longNumber = regexp.MustCompile(`\d{7,}`) // it could be a person's, and reports are logged
)

func (b *bucket) addFailures(account int64, n int) {
	switch {
	case b.failures == 0:
		b.account = account
	case n > 0 && account != b.account:
		b.account = NoAccount
	}
	b.failures += n
}

func (b *bucket) addCause(c cause) {
	if i := slices.IndexFunc(b.causes, func(known cause) bool { return known.pattern == c.pattern }); i >= 0 {
		b.causes[i].count += c.count
	} else if len(b.causes) < maxCauses {
		b.causes = append(b.causes, c)
	}
}

func (b *bucket) mainCause() string {
	return slices.MaxFunc(b.causes, func(x, y cause) int { return cmp.Compare(x.count, y.count) }).example
}
