package server

import (
	"session-manager/bench/emulator/referee"
)

// notifyGroupLocked notifies people's devices of changes to a group. An offline device is notified at its next login.
// As with WhatsApp, the device that requested the change is notified too.
func (s *Server) notifyGroupLocked(g *group, by *account, people []*account, changes ...node) {
	for _, change := range changes {
		s.referee.Record(referee.Event{Kind: referee.KindGroup, Number: by.Number, Peer: g.jid.String(), Detail: change.Tag})
	}
	if g.batching && changes[0].Tag != "create" { // "create" is always sent on its own
		g.batch = append(g.batch, changes...)
		return
	}
	for _, a := range people {
		for _, d := range a.sortedDevices() {
			s.deliverLocked(d, notification("w:gp2", s.nextIDLocked("group"), attrs{
				"from": g.jid, "participant": by.LID, "participant_pn": by.PN, "notify": by.Name, "addressing_mode": "lid",
			}, changes...))
		}
	}
}

// batchNotificationsLocked collects a group's changes until flush is called, which sends them in one notification.
func (s *Server) batchNotificationsLocked(g *group, by *account) (flush func()) {
	g.batching = true
	members := g.accounts(false)
	return func() {
		all := g.batch
		g.batching, g.batch = false, nil
		if len(all) > 0 {
			s.notifyGroupLocked(g, by, members, all...)
		}
	}
}

// notifyMembersLocked increments the version of the member list and notifies the previous members of an add, remove,
// promote or demote. The optional reason states how the people joined.
func (s *Server) notifyMembersLocked(g *group, by *account, before []*account, change string, targets []*account, reason string) {
	prev := g.versionID()
	g.version++
	a := attrs{"prev_v_id": prev, "v_id": g.versionID()}
	if reason != "" {
		a["reason"] = reason
	}
	s.notifyGroupLocked(g, by, before, node{Tag: change, Attrs: a, Content: g.participants(targets)})
}

// notifyJoinedLocked sends new members the group's metadata. extra states how they joined.
func (s *Server) notifyJoinedLocked(g *group, by *account, targets []*account, extra attrs) {
	s.notifyGroupLocked(g, by, targets, node{Tag: "create", Attrs: extra, Content: []node{g.node()}})
}

// notifyCreatedLocked sends the members of a new group its metadata.
func (s *Server) notifyCreatedLocked(g *group) {
	extra := attrs{"type": "new"}
	if g.key != "" {
		extra["key"] = g.key // lets the creator's client recognize the group
	}
	s.notifyJoinedLocked(g, g.creator, g.accounts(false), extra)
}

// participants returns participant nodes in the group's address form.
func (g *group) participants(people []*account) []node {
	out := []node{}
	for _, a := range people {
		out = append(out, node{Tag: "participant", Attrs: g.row(&member{account: a})})
	}
	return out
}
