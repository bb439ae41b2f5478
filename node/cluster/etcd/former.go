package etcd

import (
	"maps"
	"time"

	"session-manager/node/ownership"
)

// Former is an owner that lost an account because its lease ended, so that nodes/<owner> was deleted together with the
// ownership key.
type Former struct {
	Owner  Owner
	Member Member    // its last record
	Gone   time.Time // when this view saw the deletion
}

// Former returns the last owner of an unowned account if its lease ended less than Timing.GraceMax ago. An owner that
// released the account, as in a planned move, doesn't count.
func (v *View) Former(c ownership.Cliente) (Former, bool) {
	v.mu.RLock()
	defer v.mu.RUnlock()
	o, ok := v.former.keys.get(c)
	if !ok {
		return Former{}, false
	}
	end := v.former.ends[o.Lease]
	return Former{Owner: o, Member: end.member, Gone: end.at}, time.Since(end.at) < v.former.keep
}

// Reachable returns the registered nodes and the nodes of former owners, which may still be running on heartbeats. Each
// appears once.
func (v *View) Reachable() []Member {
	members := v.Members()
	v.mu.RLock()
	defer v.mu.RUnlock()
	seen := make(map[string]bool)
	for _, m := range members {
		seen[m.Incarnation] = true
	}
	for _, g := range v.former.keys.groups {
		end := v.former.ends[g.lease]
		if m := end.member; m.Address != "" && !seen[m.Incarnation] && time.Since(end.at) < v.former.keep {
			seen[m.Incarnation] = true
			members = append(members, m)
		}
	}
	return members
}

// AnyFormer reports whether any account may have a former owner.
func (v *View) AnyFormer() bool {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.former.keys.len() > 0
}

// formerOwners holds the ownership keys that were deleted with their node, until the account has a new owner or the
// record expires. The view changes it together with the owners, so that readers never see an account with neither an
// owner nor its former owner.
type formerOwners struct {
	keep time.Duration
	keys *ownerTable
	ends map[int64]leaseEnd // by lease
}

// leaseEnd is the last record of a node whose lease ended, and when the view saw that.
type leaseEnd struct {
	member Member
	at     time.Time
}

func newFormerOwners(keep time.Duration) *formerOwners {
	return &formerOwners{keep: keep, keys: newOwnerTable(), ends: make(map[int64]leaseEnd)}
}

func (f *formerOwners) clone() *formerOwners {
	clone := &formerOwners{keep: f.keep, keys: newOwnerTable(), ends: maps.Clone(f.ends)}
	for c, o := range f.keys.all() {
		clone.keys.set(c, o)
	}
	return clone
}

// record drops expired records and applies the events.
func (f *formerOwners) record(events []Event, now time.Time) {
	for lease, end := range f.ends {
		if now.Sub(end.at) >= f.keep {
			for c := range f.keys.under(lease) {
				f.keys.remove(c)
			}
			delete(f.ends, lease)
		}
	}
	for _, e := range events {
		switch {
		case e.Kind == MemberGone:
			f.ends[e.Member.Lease] = leaseEnd{e.Member, now}
		case e.Kind == OwnerSet, e.Kind == OwnerGone && !e.WithMember:
			f.keys.remove(e.Cliente)
		case e.Kind == OwnerGone:
			f.keys.set(e.Cliente, e.Owner)
			if _, ok := f.ends[e.Owner.Lease]; !ok { // the node's event comes later, or its record was unreadable
				f.ends[e.Owner.Lease] = leaseEnd{at: now}
			}
		}
	}
}
