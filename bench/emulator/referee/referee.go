// Package referee detects misbehaving linked devices: concurrent connections of one device, use of outdated Signal
// state, and duplicate messages. It also keeps the emulator's event log, ordered by one clock, and its counters.
//
// Each check has its own file: overlapping and conflicting logins (device.go, with socket.go to determine whether the
// previous socket was open), forks within a chain (ratchet.go), forks between the chains of a session (chains.go), and
// duplicates (sender.go).
//
// No lock of another package is acquired while one of this package is held. The locks of Sender and Device are acquired
// before that of Referee.
package referee

import (
	"sync"
	"time"
)

// Stats holds the referee's counters since it was created.
type Stats struct {
	Logins        int64 `json:"logins"`
	Connected     int64 `json:"connected"`
	Conflicts     int64 `json:"conflicts"`     // logins that replaced an open socket
	Overlaps      int64 `json:"overlaps"`      // two sockets of one device were open at the same time
	Messages      int64 `json:"messages"`      // distinct messages accepted from devices and phones
	Duplicates    int64 `json:"duplicates"`    // messages that reused an ID, whether re-encrypted or not
	Undecryptable int64 `json:"undecryptable"` // messages that a phone couldn't decrypt
	RatchetForks  int64 `json:"ratchet_forks"`
	RatchetGaps   int64 `json:"ratchet_gaps"` // skipped counters, which are harmless
	Empty         int64 `json:"empty_participants"`
	Retries       int64 `json:"retries"`
	Unknown       int64 `json:"unknown"` // stanzas and queries that the emulator doesn't implement
	// MaxLogins10s is the highest number of logins by one device within any 10 s.
	MaxLogins10s int64 `json:"most_logins_10s"`
	LastEvent    int64 `json:"last_event"`
}

// Referee holds the event log and the counters. It is safe for concurrent use.
type Referee struct {
	limit int

	mu     sync.Mutex // guards the fields below
	events []Event    // the most recent events, at most 2*limit
	stats  Stats
}

// New returns a referee that keeps at least the most recent limit events.
func New(limit int) *Referee { return &Referee{limit: limit} }

// Record numbers and timestamps an event, appends it to the log and updates the counters.
func (r *Referee) Record(ev Event) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stats.LastEvent++
	ev.N, ev.At = r.stats.LastEvent, time.Now()
	switch ev.Kind {
	case KindMessage:
		r.stats.Messages++
	case KindDuplicate:
		r.stats.Duplicates++
	case KindUndecryptable:
		r.stats.Undecryptable++
	case KindFork:
		r.stats.RatchetForks++
	case KindGap:
		r.stats.RatchetGaps++
	case KindOverlap:
		r.stats.Overlaps++
	case KindConflict:
		r.stats.Conflicts++
	case KindLogin:
		r.stats.Logins++
	case KindEmpty:
		r.stats.Empty++
	case KindRetry:
		r.stats.Retries++
	case KindUnknown:
		r.stats.Unknown++
	}
	r.events = append(r.events, ev)
	if len(r.events) >= 2*r.limit {
		r.events = append([]Event(nil), r.events[len(r.events)-r.limit:]...)
	}
}

func (r *Referee) connected(change int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stats.Connected += change
}

// loggedIn updates Stats.MaxLogins10s with one device's recent login count.
func (r *Referee) loggedIn(recent int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stats.MaxLogins10s = max(r.stats.MaxLogins10s, int64(recent))
}

// Events returns the events numbered above since, oldest first. Old events may have been discarded, which their numbers
// reveal.
func (r *Referee) Events(since int64) []Event {
	r.mu.Lock()
	defer r.mu.Unlock()
	if len(r.events) == 0 {
		return []Event{}
	}
	skip := max(0, since+1-r.events[0].N)
	if skip >= int64(len(r.events)) {
		return []Event{}
	}
	return append([]Event{}, r.events[skip:]...)
}

// Stats returns the counters.
func (r *Referee) Stats() Stats {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.stats
}
