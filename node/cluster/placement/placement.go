package placement

import (
	"context"
	"slices"
	"sync/atomic"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/lib/notify"
	"session-manager/node/ownership"
	"session-manager/ring"
	"session-manager/ring/gossip"
)

// Membership is the set of nodes that are alive according to gossip.
type Membership interface {
	Alive() []gossip.Member
	Changed() <-chan struct{}
	SeedsChanged() // called when the addresses to join have changed
}

// Records is the view of nodes and owners in etcd, kept current by a watch.
type Records interface {
	Owner(c ownership.Cliente) (etcd.Owner, bool)
	OwnedUnder(lease int64) map[ownership.Cliente]int64
	Member(name string) (etcd.Member, bool)
	Members() []etcd.Member
	Changed() <-chan struct{}
	Revision() int64
}

// Targets returns the nodes that an operator has chosen for accounts.
type Targets interface {
	Target(c ownership.Cliente) (node string, ok bool)
}

// Placement chooses the node that should try first for an account: the one that an operator chose for it, else the
// ring's. The ring members are the nodes that are alive in gossip, have a key in etcd, and are ready (rule 8). A full
// node isn't a ring member, but the accounts that belong there stay.
type Placement struct {
	Config
	peers      map[string]string         // peer addresses at the last rebuild, by node name; used only by Run
	members    []string                  // names and gossip addresses at the last rebuild; used only by Run
	ring       atomic.Pointer[ring.Ring] // the ring members
	homes      atomic.Pointer[ring.Ring] // ring members and full nodes; the same ring if none is full
	emptySince atomic.Pointer[time.Time] // when homes became empty; nil: it isn't
}

// Config holds the dependencies of a Placement.
type Config struct {
	Gossip     Membership
	Records    Records
	Targets    Targets
	Changed    *notify.Change    // signaled when the ring members have changed
	Disconnect func(peer string) // drops connections and requests to a departed node, by peer address
}

// New returns a placement for the current state of gossip and etcd. Run keeps it up to date.
func New(c Config) *Placement {
	p := &Placement{Config: c, peers: make(map[string]string)}
	p.Place(nil, nil)
	p.rebuild()
	return p
}

// Run keeps the ring up to date until ctx ends.
func (p *Placement) Run(ctx context.Context) {
	for {
		gossip, records := p.Gossip.Changed(), p.Records.Changed()
		p.rebuild()
		p.Changed.Broadcast() // routes depend on both
		select {
		case <-ctx.Done():
			return
		case <-gossip:
		case <-records:
		}
	}
}

func (p *Placement) rebuild() {
	alive := make(map[string]bool)
	for _, m := range p.Gossip.Alive() {
		alive[m.Name] = true
	}
	var ready, full, members []string
	for _, m := range p.Records.Members() {
		if before := p.peers[m.Name]; before != "" && before != m.Address {
			p.Disconnect(before)
		}
		p.peers[m.Name] = m.Address
		members = append(members, m.Name+" "+m.Gossip)
		switch {
		case !alive[m.Name]:
		case m.State == etcd.StateReady:
			ready = append(ready, m.Name)
		case m.State == etcd.StateFull:
			full = append(full, m.Name)
		}
	}
	for name, peer := range p.peers {
		// A live node without a key may be running on heartbeats, and still serves its accounts.
		if _, exists := p.Records.Member(name); !exists && !alive[name] {
			delete(p.peers, name)
			p.Disconnect(peer)
		}
	}
	if !slices.Equal(members, p.members) {
		p.members = members
		p.Gossip.SeedsChanged()
	}
	p.Place(ready, full)
	if now := time.Now(); len(ready)+len(full) > 0 {
		p.emptySince.Store(nil)
	} else {
		p.emptySince.CompareAndSwap(nil, &now)
	}
}

// Place sets the members of both rings. A ring whose members stay the same isn't replaced.
func (p *Placement) Place(ready, full []string) {
	put := func(at *atomic.Pointer[ring.Ring], names []string) *ring.Ring {
		slices.Sort(names)
		now := at.Load()
		if now == nil || !slices.Equal(names, now.Members()) {
			now = ring.New(names)
			at.Store(now)
		}
		return now
	}
	if r := put(&p.ring, ready); len(full) == 0 {
		p.homes.Store(r)
	} else {
		put(&p.homes, slices.Concat(ready, full))
	}
}

// Of returns the node that should try first for an account without an owner. If all nodes are full it returns one of
// them, which will reject the request with an explanation. ok is false if there are no nodes.
func (p *Placement) Of(c ownership.Cliente) (node string, ok bool) {
	if node, ok := p.Pinned(c); ok {
		return node, true
	}
	if node, ok := p.ring.Load().Owner(uint64(c)); ok {
		return node, true
	}
	return p.Home(c)
}

// Home returns the node where the account belongs, even if that node is full.
func (p *Placement) Home(c ownership.Cliente) (node string, ok bool) {
	homes := p.homes.Load()
	if node, ok := p.Targets.Target(c); ok && slices.Contains(homes.Members(), node) {
		return node, true
	}
	return homes.Owner(uint64(c))
}

// MoveTarget returns the node that should take over an account that runs on the node named here. ok is false if it
// should stay. A full node keeps its accounts and gets no new ones. Nothing moves to a node that may be about
// to leave.
func (p *Placement) MoveTarget(c ownership.Cliente, here string) (node string, ok bool) {
	node, ok = p.Of(c)
	if !ok || node == here || !slices.Contains(p.RingMembers(), node) {
		return "", false
	}
	if home, _ := p.Home(c); home == here {
		return "", false
	}
	if m, _ := p.Records.Member(node); m.Lacks.Any() {
		return "", false
	}
	return node, true
}

// Pinned returns the node that an operator chose for the account. ok is false if there is none or it isn't a ring
// member.
func (p *Placement) Pinned(c ownership.Cliente) (node string, ok bool) {
	node, ok = p.Targets.Target(c)
	return node, ok && slices.Contains(p.RingMembers(), node)
}

// RingMembers returns the names of the nodes on the ring, sorted.
func (p *Placement) RingMembers() []string { return p.ring.Load().Members() }

// EmptyFor returns for how long there has been neither a ring member nor a full node, or 0 if there is one.
func (p *Placement) EmptyFor() time.Duration {
	if since := p.emptySince.Load(); since != nil {
		return time.Since(*since)
	}
	return 0
}

// Ring returns the current ring. It is replaced whenever its members change.
func (p *Placement) Ring() *ring.Ring { return p.ring.Load() }
