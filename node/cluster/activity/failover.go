package activity

import (
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// A failover lasts from the node's failure until the last of its accounts has logged in to WhatsApp again. The new owners store the time
// of each login, so a late check doesn't lengthen it. The time of the failure is inferred:
//
//	killed at 0 s:  exit seen at 0.2 s (Redial), last login at 0.3 s  ->  0.3 s
//	frozen at 0 s:  lease expired at 5 s (TTL), last login at 7 s     ->  7 s

const (
	// firstCheck lets the new owners start before the database is read. The wait then grows by half with each check.
	firstCheck = 500 * time.Millisecond
	// followFor is when accounts that haven't come back are given up on, after at most 17 checks.
	followFor = 5 * time.Minute
)

// Recovery is how the accounts of a failed or lost node have fared. A value is never modified once an Entry points to it.
type Recovery struct {
	Accounts int     `json:"accounts"`          // those that are linked and not stopped
	Back     int     `json:"back"`              // those that were READY on a current owner at a check
	Seconds  float64 `json:"seconds,omitempty"` // until the last of those logged in; 0 if unknown, or if none had to
}

// failover follows the accounts of a node whose lease has ended.
type failover struct {
	entry       *Entry
	incarnation string
	failedAt    time.Time // zero if unknown
	away        []ownership.Cliente
	nextCheck   time.Time
}

func (h *history) follow(entry *Entry, incarnation string, accounts []ownership.Cliente) {
	f := &failover{entry: entry, incarnation: incarnation, away: accounts, nextCheck: entry.At.Add(firstCheck)}

	// After a gap, the end of a lease says nothing about its last renewal: the news is late, or etcd has restarted and extended it.
	if entry.At.Sub(h.resumed) > 2*h.timing.TTL {
		f.failedAt = entry.At.Add(-h.timing.TTL)
	}
	h.applyExit(f)
	h.failovers = append(h.failovers, f)
}

// confirm records that the view was current at a time. It must be called about every Timing.Renew.
func (h *history) confirm(at time.Time) {
	if at.Sub(h.confirmed) > 3*h.timing.Renew {
		h.resumed = at
	}
	if at.After(h.confirmed) {
		h.confirmed = at
	}
}

// setExits records the incarnations that this node has seen exit so far.
func (h *history) setExits(incarnations []string, now time.Time) {
	exits := make(map[string]time.Time)
	for _, incarnation := range incarnations {
		exits[incarnation] = now
		if at, ok := h.exits[incarnation]; ok {
			exits[incarnation] = at
		}
	}
	h.exits = exits

	for _, f := range h.failovers {
		h.applyExit(f)
	}
}

// applyExit dates a failure by the process's exit, if that ended the lease. Another node may see the exit first and revoke the lease, but
// a much later exit is that of a node that was already frozen.
func (h *history) applyExit(f *failover) {
	seen, ok := h.exits[f.incarnation]
	if !ok || seen.Sub(f.entry.At) > 2*h.timing.Redial {
		return
	}

	f.entry.Kind = Failed
	if seen.After(f.entry.At) {
		seen = f.entry.At
	}
	f.failedAt = seen.Add(-h.timing.Redial)
}

// due returns the failovers whose accounts should be checked now, and schedules their next check.
func (h *history) due(now time.Time) (due []*failover) {
	for _, f := range h.failovers {
		if !now.Before(f.nextCheck) {
			f.nextCheck = now.Add(now.Sub(f.entry.At) / 2)
			due = append(due, f)
		}
	}

	h.failovers = slices.DeleteFunc(h.failovers, func(f *failover) bool {
		return slices.Contains(due, f) && now.Sub(f.entry.At) >= followFor
	})
	return due
}

// check updates a failover from the records of its accounts that were away. ownerOf returns the incarnation that owns an account, or "".
func (h *history) check(f *failover, records []account.Record, ownerOf func(ownership.Cliente) string) {
	var recovery Recovery
	isFirst := f.entry.Recovery == nil
	if !isFirst {
		recovery = *f.entry.Recovery
	}

	f.away = nil
	for _, r := range records {
		c := ownership.Cliente(r.Cliente)
		switch {
		case r.Phone == "" || r.Desired == account.Stopped: // it won't connect
		case r.Last.State != account.Ready || r.Last.Ending || r.Incarnation != ownerOf(c):
			f.away = append(f.away, c)
		default:
			recovery.Back++
			if !f.failedAt.IsZero() {
				recovery.Seconds = max(recovery.Seconds, float64(r.Last.ConnectedAt.Sub(f.failedAt).Milliseconds())/1000)
			}
		}
	}
	if isFirst {
		recovery.Accounts = recovery.Back + len(f.away)
	}

	f.entry.Recovery = &recovery
	h.changes++
	if len(f.away) == 0 {
		h.failovers = slices.DeleteFunc(h.failovers, func(other *failover) bool { return other == f })
	}
}
