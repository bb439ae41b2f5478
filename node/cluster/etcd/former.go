package etcd

import (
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
	f, ok := v.former[c]
	return f, ok && time.Since(f.Gone) < v.client.timing.GraceMax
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
	for _, f := range v.former {
		if m := f.Member; m.Address != "" && !seen[m.Incarnation] && time.Since(f.Gone) < v.client.timing.GraceMax {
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
	return len(v.former) > 0
}

// remember records former owners and drops expired ones. The caller holds v.mu while it changes the owners too, so that
// readers never see an account with neither an owner nor its former owner.
func (v *View) remember(events []Event) {
	now := time.Now()
	if now.Sub(v.pruned) > v.client.timing.GraceMax {
		v.pruned = now
		for c, f := range v.former {
			if now.Sub(f.Gone) >= v.client.timing.GraceMax {
				delete(v.former, c)
			}
		}
	}
	dead := make(map[int64]Member) // by lease
	for _, e := range events {
		if e.Kind == MemberGone {
			dead[e.Member.Lease] = e.Member
		}
	}
	for _, e := range events {
		switch {
		case e.Kind == OwnerSet, e.Kind == OwnerGone && !e.WithMember:
			delete(v.former, e.Cliente)
		case e.Kind == OwnerGone:
			v.former[e.Cliente] = Former{Owner: e.Owner, Member: dead[e.Owner.Lease], Gone: now}
		}
	}
}
