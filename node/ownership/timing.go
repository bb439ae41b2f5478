package ownership

import (
	"fmt"
	"time"
)

// Timing holds all durations of the ownership protocol. Call Validate after changing any of them.
type Timing struct {
	TTL           time.Duration // of the node's lease; etcd's minimum is 2 s
	Renew         time.Duration // interval between renewals
	RenewTimeout  time.Duration // timeout of a renewal or any other etcd request
	Margin        time.Duration // how long before etcd's expiry the node gives up its lease
	Stop          time.Duration // time allowed for a session to stop
	Exit          time.Duration // the process exits if its sessions haven't stopped by then
	Poll          time.Duration // interval between heartbeats to the store (rule 5); polls may overlap
	PollTimeout   time.Duration // timeout of one poll
	Vouch         time.Duration // how long the store vouches, counted from sending a poll
	HeartbeatLead time.Duration // how long before the etcd deadline the heartbeats start
	TakeoverDelay time.Duration // longest wait for a former owner that may be running on heartbeats
	TakeoverCheck time.Duration // interval between checks whether the former owner has stopped
	Grace         time.Duration // no takeover for this long from a live node that lost its lease (rule 7)
	GraceMax      time.Duration // limit of that period while the node's heartbeat is fresh
	Sweep         time.Duration // interval between searches for accounts that need an owner
	RingSettle    time.Duration // how long the ring must be stable before accounts are rebalanced
	SweepDebounce time.Duration // delay of a sweep triggered by an event, to batch related events
	OrphanCheck   time.Duration // minimum interval between checks for strays and orphans (rule 6)
	Redial        time.Duration // interval between the two dials that show a process has exited (rule 9)
	Retry         time.Duration // delay before retrying a request with an unknown outcome
	FlapWindow    time.Duration // period in which Flaps counts lost leases
	FlapUnit      time.Duration // first pause of Flaps; each further loss doubles it
}

// DefaultTiming returns the timing used in production and in the simulation.
func DefaultTiming() Timing {
	return Timing{
		TTL:           5 * time.Second,        // a lease ends 5.3-5.7 s after its last renewal
		Renew:         time.Second,            // three renewals may fail before the deadline
		RenewTimeout:  900 * time.Millisecond, // below Renew, so that renewals don't overlap
		Margin:        1500 * time.Millisecond,
		Stop:          500 * time.Millisecond,
		Exit:          1200 * time.Millisecond,
		Poll:          500 * time.Millisecond, // frequent and overlapping, so that one slow poll doesn't end the lease
		PollTimeout:   2 * time.Second,
		Vouch:         2500 * time.Millisecond,
		HeartbeatLead: 2200 * time.Millisecond,
		TakeoverDelay: 3250 * time.Millisecond, // Vouch + Stop, plus 0.25 s for clock drift
		TakeoverCheck: 100 * time.Millisecond,
		Grace:         1500 * time.Millisecond, // without it, a short etcd outage would move most sessions
		GraceMax:      15 * time.Second,
		Sweep:         5 * time.Second,
		RingSettle:    10 * time.Second,      // long enough for a node to restart
		SweepDebounce: 20 * time.Millisecond, // a watcher sees the revocation of 10,000 keys within 52 ms
		OrphanCheck:   time.Second,
		Redial:        200 * time.Millisecond,
		Retry:         200 * time.Millisecond,
		FlapWindow:    10 * time.Minute,
		FlapUnit:      time.Minute,
	}
}

// RevokedTakeoverDelay returns how long a new owner waits if a peer revoked the former owner's lease and the new owner
// hasn't seen that process exit (rule 3c).
//
// The former owner may be alive. If it renewed its lease just before the revocation and was then cut off from
// everything, it runs until its own deadline, so waiting only for its next renewal is not enough. The allowance for
// clock drift is the same as in TakeoverDelay.
func (t Timing) RevokedTakeoverDelay() time.Duration {
	return max(t.TTL-t.Margin, t.Renew+2*t.RenewTimeout) + t.Stop + (t.TakeoverDelay - t.Vouch - t.Stop)
}

// Failover returns the longest time that an account can be without an owner while etcd and the store are reachable: a
// freshly renewed lease expires, and then the takeover delay passes. A node that has been out of touch for longer fails
// requests immediately.
func (t Timing) Failover() time.Duration { return t.TTL + t.TakeoverDelay }

// Validate returns an error if the package's invariants don't hold under t.
func (t Timing) Validate() error {
	for _, d := range []struct {
		name  string
		value time.Duration
	}{
		{"Renew", t.Renew}, {"RenewTimeout", t.RenewTimeout}, {"Stop", t.Stop}, {"Sweep", t.Sweep},
		{"Poll", t.Poll}, {"PollTimeout", t.PollTimeout}, {"TakeoverCheck", t.TakeoverCheck}, {"Grace", t.Grace},
		{"RingSettle", t.RingSettle}, {"SweepDebounce", t.SweepDebounce}, {"OrphanCheck", t.OrphanCheck},
		{"Redial", t.Redial}, {"Retry", t.Retry}, {"FlapWindow", t.FlapWindow}, {"FlapUnit", t.FlapUnit},
	} {
		if d.value <= 0 {
			return fmt.Errorf("timing: %s is %v, must be positive", d.name, d.value)
		}
	}
	switch {
	case t.TTL < 2*time.Second || t.TTL%time.Second != 0:
		return fmt.Errorf("timing: TTL is %v, must be whole seconds and at least 2s", t.TTL)
	case t.RenewTimeout >= t.Renew:
		return fmt.Errorf("timing: RenewTimeout %v must be below Renew %v, or renewals overlap", t.RenewTimeout, t.Renew)
	case t.Renew+t.RenewTimeout >= t.TTL-t.Margin:
		return fmt.Errorf("timing: Renew %v + RenewTimeout %v must be below TTL %v - Margin %v: one lost renewal would lose the lease",
			t.Renew, t.RenewTimeout, t.TTL, t.Margin)
	case t.Renew+t.HeartbeatLead >= t.TTL-t.Margin:
		return fmt.Errorf("timing: Renew %v + HeartbeatLead %v must be below TTL %v - Margin %v, or heartbeats never stop",
			t.Renew, t.HeartbeatLead, t.TTL, t.Margin)
	case t.HeartbeatLead < 2*t.RenewTimeout:
		return fmt.Errorf("timing: HeartbeatLead %v must be at least twice RenewTimeout %v, to store a heartbeat in time", t.HeartbeatLead,
			t.RenewTimeout)
	case t.Poll >= t.PollTimeout || t.PollTimeout >= t.Vouch:
		return fmt.Errorf("timing: Poll %v must be below PollTimeout %v, and that below Vouch %v, or a response can come too late",
			t.Poll, t.PollTimeout, t.Vouch)
	case t.TakeoverDelay < t.Vouch+t.Stop:
		return fmt.Errorf("timing: TakeoverDelay %v must be at least Vouch %v + Stop %v, for the former owner to stop",
			t.TakeoverDelay, t.Vouch, t.Stop)
	case t.GraceMax < t.Grace:
		return fmt.Errorf("timing: GraceMax %v must not be below Grace %v", t.GraceMax, t.Grace)
	case t.Stop >= t.Exit:
		return fmt.Errorf("timing: Stop %v must be below Exit %v", t.Stop, t.Exit)
	case t.Exit >= t.Margin:
		return fmt.Errorf("timing: Exit %v must be below Margin %v: sessions must be gone before the lease is", t.Exit, t.Margin)
	}
	return nil
}
