package liveness

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"session-manager/node/cluster/etcd"
)

// ErrPeerTLS means that this node and most others can't reach each other, because only one side uses TLS, or they trust
// no common certificate authority.
var ErrPeerTLS = errors.New("this node's peer TLS settings (--peer-tls, --peer-tls-ca-file) differ from those of the other nodes, " +
	"so it is not accepting accounts")

// TLSMismatches returns the nodes whose TLS settings are incompatible with the largest compatible group. If two groups
// are equally large, the one with the oldest process wins, so that a joining node doesn't displace a running one. All
// nodes with the same view of etcd agree on the result. A node with an unknown setting is compatible with all.
func TLSMismatches(members []etcd.Member) (mismatched []etcd.Member) {
	members = slices.DeleteFunc(slices.Clone(members), func(m etcd.Member) bool {
		return m.PeerTLS.Step() < 0 || m.State == etcd.StateDraining || m.State == etcd.StateDrained
	})
	slices.SortFunc(members, func(a, b etcd.Member) int { return cmp.Compare(a.Incarnation, b.Incarnation) }) // a ULID begins with its time
	var largest []etcd.Member
	for low := range len(etcd.PeerTLSSteps) - 1 {
		for _, authority := range authorities(members, low) {
			group := slices.DeleteFunc(slices.Clone(members), func(m etcd.Member) bool {
				return m.PeerTLS.Step() < low || m.PeerTLS.Step() > low+1 || !strings.Contains(m.PeerCAs, authority)
			})
			if len(group) > len(largest) || len(group) > 0 && len(group) == len(largest) && group[0].Incarnation < largest[0].Incarnation {
				largest = group
			}
		}
	}
	return slices.DeleteFunc(members, func(m etcd.Member) bool { return slices.ContainsFunc(largest, m.Equal) })
}

// authorities returns the certificate authorities that a group of nodes at steps low and low+1 may share. If the group
// doesn't use TLS, it returns "", which matches any node.
func authorities(members []etcd.Member, low int) []string {
	var all []string
	for _, m := range members {
		all = append(all, strings.Fields(m.PeerCAs)...)
	}
	if low == 0 || len(all) == 0 {
		return []string{""}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// comparePeerTLS checks whether this node's TLS settings are compatible with the majority.
func (l *Leaser) comparePeerTLS() {
	others := l.others()
	self := l.Record
	if l.PeerCAs != nil {
		self.PeerCAs = l.PeerCAs()
	}
	var mismatch error
	if slices.ContainsFunc(TLSMismatches(append(others, self)), self.Equal) {
		var settings []string
		for _, m := range others {
			settings = append(settings, fmt.Sprintf("%s: %s", m.Name, cmp.Or(m.PeerTLS, "unknown")))
		}
		mismatch = fmt.Errorf("%w (%s: %s; %s)", ErrPeerTLS, l.Record.Name, l.Record.PeerTLS, strings.Join(settings, ", "))
	}
	l.mu.Lock()
	before := l.tlsMismatch
	l.tlsMismatch, l.peerCAs = mismatch, self.PeerCAs
	l.mu.Unlock()
	switch {
	case mismatch != nil && before == nil:
		l.Log.Error("peer TLS settings don't match the other nodes; not acquiring accounts", "err", mismatch)
	case mismatch == nil && before != nil:
		l.Log.Info("peer TLS settings match the other nodes again")
	}
}

// HasTLSMismatch reports whether other nodes should take over the accounts of this one, because they can't forward
// requests to it.
func (l *Leaser) HasTLSMismatch() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.tlsMismatch != nil
}
