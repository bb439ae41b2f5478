package liveness

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"session-manager/node/cluster/etcd"
)

// ErrPeerTLS means that this node and most others can't reach each other, because only one side uses TLS, or they trust no common
// authority.
var ErrPeerTLS = errors.New("TLS between nodes (--peer-tls, --peer-tls-ca-file) is not set here as on the other nodes, " +
	"so that this node gets no clientes")

// Misfits returns the nodes that most others can't reach, or be reached by, because of their TLS. If there are as many on both sides,
// the oldest process decides, so that a node that joins doesn't displace a running one. All nodes with the same view of etcd agree.
// A node that doesn't publish its setting fits everywhere.
func Misfits(members []etcd.Member) (misfits []etcd.Member) {
	members = slices.DeleteFunc(slices.Clone(members), func(m etcd.Member) bool {
		return m.PeerTLS.Step() < 0 || m.State == StateDraining || m.State == StateDrained
	})
	slices.SortFunc(members, func(a, b etcd.Member) int { return cmp.Compare(a.Incarnation, b.Incarnation) }) // a ULID begins with its time
	var most []etcd.Member
	for low := range len(etcd.PeerTLSSteps) - 1 {
		for _, authority := range authorities(members, low) {
			group := slices.DeleteFunc(slices.Clone(members), func(m etcd.Member) bool {
				return m.PeerTLS.Step() < low || m.PeerTLS.Step() > low+1 || !strings.Contains(m.PeerCAs, authority)
			})
			if len(group) > len(most) || len(group) > 0 && len(group) == len(most) && group[0].Incarnation < most[0].Incarnation {
				most = group
			}
		}
	}
	return slices.DeleteFunc(members, func(m etcd.Member) bool { return slices.Contains(most, m) })
}

// authorities returns those that a group of nodes may have in common, from a step on. Before TLS is used, "" stands for any.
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

// comparePeerTLS checks whether this node is a misfit.
func (l *Leaser) comparePeerTLS() {
	others := slices.DeleteFunc(slices.Clone(l.Members()), func(m etcd.Member) bool { return m.Name == l.Record.Name })
	self := l.Record
	if l.PeerCAs != nil {
		self.PeerCAs = l.PeerCAs()
	}
	var misfit error
	if slices.Contains(Misfits(append(others, self)), self) {
		var settings []string
		for _, m := range others {
			settings = append(settings, fmt.Sprintf("%s: %s", m.Name, cmp.Or(m.PeerTLS, "unknown")))
		}
		misfit = fmt.Errorf("%w (%s: %s; %s)", ErrPeerTLS, l.Record.Name, l.Record.PeerTLS, strings.Join(settings, ", "))
	}
	l.mu.Lock()
	before := l.misfit
	l.misfit, l.peerCAs = misfit, self.PeerCAs
	l.mu.Unlock()
	switch {
	case misfit != nil && before == nil:
		l.Log.Error("this node takes nothing", "err", misfit)
	case misfit == nil && before != nil:
		l.Log.Info("TLS between nodes fits the other nodes' again")
	}
}

// IsMisfit reports whether other nodes should take over the accounts of this one, because it can't forward their requests.
func (l *Leaser) IsMisfit() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.misfit != nil
}
