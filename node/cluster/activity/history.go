// Package activity keeps the cluster's recent joins, losses and drains for GET /cluster. It only reports: no decision depends on it.
//
// Each node derives a history from its view of etcd, starting with its own join. The oldest node also copies its list to etcd, from which
// younger nodes take what happened before they joined. So the list survives restarts, and any node can respond.
//
// history.go and failover.go have the rules, without I/O or a clock. Recorder connects them to the node.
package activity

import (
	"maps"
	"slices"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/ownership"
)

const maxEntries = 50

// Kind is what happened to a node: one of the constants, or the state that it entered (ready, drained, resting or cutoff).
type Kind string

const (
	Joined Kind = "joined"
	Left   Kind = "left"   // it shut down after releasing its accounts
	Failed Kind = "failed" // its process was seen to exit
	Lost   Kind = "lost"   // its lease ended for another reason, such as a freeze or a broken network
)

// Entry is one change of a node.
type Entry struct {
	At       time.Time `json:"at"` // when the change was seen
	Kind     Kind      `json:"kind"`
	Node     string    `json:"node"`
	Lease    int64     `json:"lease,string"`       // the node's lease, by which all nodes recognize the same join
	Recovery *Recovery `json:"recovery,omitempty"` // for Failed and Lost, once the accounts have been checked
}

// history is what one node has seen since it joined.
type history struct {
	self   string // this node's incarnation
	timing ownership.Timing

	members   map[string]etcd.Member // by name
	earlier   map[string]etcd.Member // the members that joined before this node last did
	entries   []*Entry               // newest first
	failovers []*failover            // those that are still followed
	changes   int                    // rises whenever the entries may have changed

	exits     map[string]time.Time // when processes were seen to exit, by incarnation
	confirmed time.Time            // when the view was last known to be current
	resumed   time.Time            // when the view became current after its last gap
}

func newHistory(self string, timing ownership.Timing, members []etcd.Member, now time.Time) *history {
	h := &history{self: self, timing: timing, members: make(map[string]etcd.Member), confirmed: now}
	for _, m := range members {
		h.members[m.Name] = m
	}
	return h
}

// stateOf counts a full node as ready, because a node at its limit alternates between the two, which would displace all other entries.
// The moment in which a new node waits to be reached is part of its join.
func stateOf(m etcd.Member) string {
	if m.State == etcd.StateFull || m.State == etcd.StateResting && m.IsJoining {
		return etcd.StateReady
	}
	return m.State
}

// observe records one batch of the view's events. A node's key and the keys that ended with its lease are in the same batch.
func (h *history) observe(events []etcd.Event, now time.Time) {
	h.confirm(now)

	dropped := make(map[int64][]ownership.Cliente) // by lease
	for _, e := range events {
		if e.Kind == etcd.OwnerGone && e.WithMember {
			dropped[e.Owner.Lease] = append(dropped[e.Owner.Lease], e.Cliente)
		}
	}

	for _, e := range events {
		switch e.Kind {
		case etcd.MemberSet:
			h.memberSet(e.Member, now)
		case etcd.MemberGone:
			h.memberGone(e.Member, dropped[e.Member.Lease], now)
		}
	}
}

func (h *history) memberSet(m etcd.Member, now time.Time) {
	before, isKnown := h.members[m.Name]
	if !isKnown && m.Incarnation == h.self {
		h.earlier = maps.Clone(h.members)
	}
	h.members[m.Name] = m

	switch state := stateOf(m); {
	case !h.hasJoined() && m.Incarnation != h.self:
	case !isKnown:
		h.add(Joined, m, now)
	case state != stateOf(before) && state != etcd.StateDraining: // a shutdown is listed when it ends
		h.add(Kind(state), m, now)
	}
}

func (h *history) memberGone(m etcd.Member, accounts []ownership.Cliente, now time.Time) {
	delete(h.members, m.Name)
	delete(h.earlier, m.Name)

	switch {
	case !h.hasJoined():
	case m.State == etcd.StateDraining && len(accounts) == 0:
		h.add(Left, m, now)
	default:
		h.follow(h.add(Lost, m, now), m.Incarnation, accounts)
	}
}

func (h *history) hasJoined() bool { return len(h.entries) > 0 }

// isOldest reports whether no member that keeps a history joined before this node. 1.0 keeps none, and has no Release.
func (h *history) isOldest() bool {
	for _, m := range h.earlier {
		if m.Release != "" {
			return false
		}
	}
	return h.hasJoined()
}

func (h *history) add(kind Kind, m etcd.Member, now time.Time) *Entry {
	entry := &Entry{At: now.UTC().Truncate(time.Millisecond), Kind: kind, Node: m.Name, Lease: m.Lease}
	h.entries = slices.Insert(h.entries[:min(len(h.entries), maxEntries-1)], 0, entry)
	h.changes++
	return entry
}

// list returns this node's entries, followed by those of another node's list that precede them. Both lists are newest first.
func (h *history) list(shared []Entry) []Entry {
	list := []Entry{}
	for _, own := range h.entries {
		list = append(list, *own)
		if own.Kind == Joined {
			same := slices.IndexFunc(shared, func(e Entry) bool { return e.Kind == Joined && e.Lease == own.Lease })
			shared = shared[same+1:]
		}
	}

	list = append(list, shared...)
	return list[:min(len(list), maxEntries)]
}
