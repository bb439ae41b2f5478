package etcd

import (
	"maps"
	"math/rand/v2"
	"testing"
	"time"

	"session-manager/node/ownership"
)

func TestOwnerTableBehavesLikeAMap(t *testing.T) {
	t.Parallel()
	random := rand.New(rand.NewPCG(1, 2))
	v, model := &View{owners: *newOwnerTable()}, make(map[ownership.Cliente]Owner)
	processes := []ownership.Process{me, {Node: "n1", Incarnation: "i2"}}
	for revision := range int64(3000) {
		c, lease := ownership.Cliente(1+random.IntN(20)), random.Int64N(3)
		if random.IntN(2) == 0 {
			model[c] = Owner{Process: processes[random.IntN(2)], Lease: lease, Revision: revision}
			v.owners.set(c, model[c])
		} else {
			want, existed := model[c]
			if o, ok := v.owners.remove(c); o != want || ok != existed {
				t.Fatalf("removed %+v, %v, want %+v, %v", o, ok, want, existed)
			}
			delete(model, c)
		}
		under, counts, holders := make(map[ownership.Cliente]int64), make(map[ownership.Process]int), make(map[holder]bool)
		for c, want := range model {
			if o, _ := v.Owner(c); o != want {
				t.Fatalf("owner of %d: %+v, want %+v", c, o, want)
			}
			if want.Lease == lease {
				under[c] = want.Revision
			}
			counts[want.Process]++
			holders[holder{want.Process, want.Lease}] = true
		}
		if !maps.Equal(maps.Collect(v.owners.all()), model) || v.owners.len() != len(model) {
			t.Fatalf("%v, want %v", maps.Collect(v.owners.all()), model)
		}
		if !maps.Equal(v.OwnedUnder(lease), under) || !maps.Equal(v.OwnedCounts(), counts) {
			t.Fatalf("%v and %v, want %v and %v", v.OwnedUnder(lease), v.OwnedCounts(), under, counts)
		}
		if len(v.owners.groups) != len(holders) || len(v.owners.ids) != len(holders) {
			t.Fatalf("%d groups and %d IDs for %d holders", len(v.owners.groups), len(v.owners.ids), len(holders))
		}
	}
}

func TestFormerOwnersLastUntilReplacedOrExpired(t *testing.T) {
	t.Parallel()
	v, now := &View{former: newFormerOwners(time.Hour)}, time.Now()
	member, owner := Member{Name: me.Node, Incarnation: me.Incarnation, Address: "n1:1", Lease: 7}, Owner{Process: me, Lease: 7, Revision: 3}
	v.former.record([]Event{
		{Kind: OwnerGone, Cliente: 1, Owner: owner, WithMember: true}, {Kind: MemberGone, Member: member},
		{Kind: OwnerGone, Cliente: 2, Owner: owner, WithMember: true}, {Kind: OwnerGone, Cliente: 3, Owner: owner},
	}, now)
	v.former = v.former.clone()
	v.former.record([]Event{{Kind: OwnerSet, Cliente: 2}}, now.Add(time.Minute))
	if f, ok := v.Former(1); !ok || f.Owner != owner || !f.Member.Equal(member) || !f.Gone.Equal(now) {
		t.Errorf("%+v, %v", f, ok)
	}
	for _, c := range []ownership.Cliente{2, 3} {
		if f, ok := v.Former(c); ok {
			t.Errorf("account %d was replaced or released, but has the former owner %+v", c, f)
		}
	}
	if got := v.Reachable(); len(got) != 1 || !got[0].Equal(member) || !v.AnyFormer() {
		t.Errorf("reachable: %v, any former: %v", got, v.AnyFormer())
	}
	v.former.record(nil, now.Add(time.Hour))
	if v.AnyFormer() || len(v.Reachable())+len(v.former.ends) != 0 {
		t.Errorf("after expiry: %v, %v", v.Reachable(), v.former.ends)
	}
}
