package cluster

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/lib/notify"
	"session-manager/node/ownership"
)

// simEtcd is an etcd on the fake clock, behind links that can be cut. Its authority keeps the data.
type simEtcd struct {
	simAuthority
	sim *simulation

	mu      sync.Mutex // guards the fields below and the authority
	seen    int64      // revision of the last change that nodes have seen
	down    bool       // doesn't respond, but its clock keeps running
	changed *notify.Change
}

// simAuthority is the part of an etcd.Client that nodes use.
type simAuthority interface {
	Cluster(ctx context.Context) (id ownership.Identity, revision int64, err error)
	ReplaceCluster(ctx context.Context, old, id ownership.Identity) error
	Grant(ctx context.Context, ttl time.Duration) (id int64, granted time.Duration, err error)
	Renew(ctx context.Context, id int64) (time.Duration, error)
	Revoke(ctx context.Context, id int64) error
	PutMember(ctx context.Context, m etcd.Member) error
	Member(ctx context.Context, name string) (etcd.Member, bool, error)
	CreateOwner(ctx context.Context, id ownership.Cliente, lease int64, p ownership.Process) (revision int64, err error)
	OwnerRevision(ctx context.Context, id ownership.Cliente, lease int64) (revision int64, mine bool, err error)
	DeleteOwner(ctx context.Context, id ownership.Cliente, revision int64) error
	RevokePeerLease(ctx context.Context, m etcd.Member, by string) error
	WasRevoked(ctx context.Context, incarnation string) (bool, error)

	all() (map[ownership.Cliente]etcd.Owner, map[string]etcd.Member)
	expire(now time.Time) // ends the leases that are due
	restart()             // renews all leases
	wipe()
	close()
}

const simTTL = 5 * time.Second

// publish notifies the nodes if the revision has changed. The caller holds e.mu.
func (e *simEtcd) publish() {
	if _, revision, err := e.simAuthority.Cluster(context.Background()); err == nil && revision != e.seen {
		e.seen = revision
		e.changed.Broadcast()
	}
}

func (e *simEtcd) expire(now time.Time) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if !e.down {
		e.simAuthority.expire(now)
		e.publish()
	}
}

// setDown takes etcd down or brings it back. If renewed is set, its leases get a full TTL, as after a restart.
// Otherwise they keep their expiry, as after a pause.
func (e *simEtcd) setDown(down, renewed bool) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.down = down
	if renewed {
		e.restart()
	}
}

// wipe empties etcd, as after the loss of its data directory.
func (e *simEtcd) wipe() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.simAuthority.wipe()
	e.publish()
}

// revokePeer revokes a node's lease as a peer would, whether or not the process has exited.
func (e *simEtcd) revokePeer(name string) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if m, ok, err := e.Member(context.Background(), name); err == nil && ok && !e.down {
		_ = e.RevokePeerLease(context.Background(), m, "somebody")
		e.publish()
	}
}

// call runs do for a node if the request gets through, and returns its result if the response does.
func (e *simEtcd) call(ctx context.Context, n *simNode, what string, do func() error) error {
	if !n.toEtcd.pass(ctx, what) {
		return ctx.Err()
	}
	e.mu.Lock()
	if e.down {
		e.mu.Unlock()
		<-ctx.Done()
		return ctx.Err()
	}
	err := do()
	e.publish()
	e.mu.Unlock()
	if !n.fromEtcd.pass(ctx, what) {
		return ctx.Err()
	}
	return err
}

// simClient is one process's client.
type simClient struct {
	*simEtcd
	n *simNode
}

func unknown(err error) error {
	if err != nil && strings.HasPrefix(err.Error(), "context") {
		return ownership.ErrUnknownOutcome
	}
	return err
}

func (c simClient) Grant(ctx context.Context, ttl time.Duration) (id int64, granted time.Duration, err error) {
	err = c.call(ctx, c.n, "Grant", func() (err error) { id, granted, err = c.simAuthority.Grant(ctx, ttl); return err })
	return id, granted, err
}

func (c simClient) Renew(ctx context.Context, id int64) (granted time.Duration, err error) {
	err = c.call(ctx, c.n, "Renew", func() (err error) { granted, err = c.simAuthority.Renew(ctx, id); return err })
	return granted, err
}

func (c simClient) Revoke(ctx context.Context, id int64) error {
	return unknown(c.call(ctx, c.n, "Revoke", func() error { return c.simAuthority.Revoke(ctx, id) }))
}

func (c simClient) PutMember(ctx context.Context, m etcd.Member) error {
	return unknown(c.call(ctx, c.n, "PutMember", func() error { return c.simAuthority.PutMember(ctx, m) }))
}

func (c simClient) Member(ctx context.Context, name string) (m etcd.Member, ok bool, err error) {
	err = c.call(ctx, c.n, "Member", func() (err error) { m, ok, err = c.simAuthority.Member(ctx, name); return err })
	return m, ok, err
}

func (c simClient) CreateOwner(ctx context.Context, id ownership.Cliente, lease int64, p ownership.Process) (revision int64, err error) {
	err = c.call(ctx, c.n, "CreateOwner"+id.String(), func() (err error) {
		revision, err = c.simAuthority.CreateOwner(ctx, id, lease, p)
		return err
	})
	return revision, unknown(err)
}

func (c simClient) OwnerRevision(ctx context.Context, id ownership.Cliente, lease int64) (revision int64, mine bool, err error) {
	err = c.call(ctx, c.n, "Standing"+id.String(), func() (err error) {
		revision, mine, err = c.simAuthority.OwnerRevision(ctx, id, lease)
		return err
	})
	return revision, mine, err
}

func (c simClient) DeleteOwner(ctx context.Context, id ownership.Cliente, revision int64) error {
	return unknown(c.call(ctx, c.n, "DeleteOwner"+id.String(), func() error { return c.simAuthority.DeleteOwner(ctx, id, revision) }))
}

func (c simClient) WasRevoked(ctx context.Context, incarnation string) (revoked bool, err error) {
	err = c.call(ctx, c.n, "Accused", func() (err error) { revoked, err = c.simAuthority.WasRevoked(ctx, incarnation); return err })
	return revoked, err
}

// simView is a node's view, which follows etcd while it is reachable.
type simView struct {
	mu        sync.Mutex // guards the fields below
	owners    map[ownership.Cliente]etcd.Owner
	members   map[string]etcd.Member
	former    map[ownership.Cliente]etcd.Former
	confirmed time.Time
	changed   *notify.Change
	events    chan etcd.Event
	lossy     bool // a mutant drops the events of ownership keys
}

// follow brings the view up to date until ctx ends.
func (v *simView) follow(ctx context.Context, n *simNode) {
	for ctx.Err() == nil {
		changed := n.sim.etcd.changed.Wait()
		readCtx, cancel := context.WithTimeout(ctx, 200*time.Millisecond)
		var owners map[ownership.Cliente]etcd.Owner
		var members map[string]etcd.Member
		err := n.sim.etcd.call(readCtx, n, "view", func() error {
			owners, members = n.sim.etcd.all()
			return nil
		})
		cancel()
		if err == nil {
			v.update(ctx, owners, members)
		}
		select {
		case <-ctx.Done():
		case <-changed:
		case <-time.After(500 * time.Millisecond):
		}
	}
}

func (v *simView) update(ctx context.Context, owners map[ownership.Cliente]etcd.Owner, members map[string]etcd.Member) {
	v.mu.Lock()
	var events []etcd.Event
	dead := make(map[int64]etcd.Member)
	for _, name := range slices.Sorted(maps.Keys(v.members)) {
		if m := v.members[name]; members[name].Lease != m.Lease {
			dead[m.Lease] = m
			events = append(events, etcd.Event{Kind: etcd.MemberGone, Member: m})
		}
	}
	for _, c := range slices.Sorted(maps.Keys(v.owners)) {
		o := v.owners[c]
		if owners[c].Revision == o.Revision {
			continue
		}
		m, with := dead[o.Lease]
		delete(v.former, c)
		if with {
			v.former[c] = etcd.Former{Owner: o, Member: m, Gone: time.Now()}
		}
		events = append(events, etcd.Event{Kind: etcd.OwnerGone, Cliente: c, Owner: o, WithMember: with})
	}
	for _, c := range slices.Sorted(maps.Keys(owners)) {
		delete(v.former, c)
		if owners[c] != v.owners[c] {
			events = append(events, etcd.Event{Kind: etcd.OwnerSet, Cliente: c, Owner: owners[c]})
		}
	}
	if v.lossy {
		events = slices.DeleteFunc(events, func(e etcd.Event) bool { return e.Cliente != 0 })
	}
	v.owners, v.members, v.confirmed = owners, members, time.Now()
	v.mu.Unlock()
	v.changed.Broadcast()
	time.Sleep(time.Microsecond) // lets the ring change first, because it decides which node takes a released account
	for _, e := range events {
		select {
		case v.events <- e:
		case <-ctx.Done():
			return
		}
	}
}

func (v *simView) Owner(c ownership.Cliente) (etcd.Owner, bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	o, ok := v.owners[c]
	return o, ok
}

func (v *simView) OwnedUnder(lease int64) map[ownership.Cliente]int64 {
	v.mu.Lock()
	defer v.mu.Unlock()
	revisions := make(map[ownership.Cliente]int64)
	for c, o := range v.owners {
		if o.Lease == lease {
			revisions[c] = o.Revision
		}
	}
	return revisions
}

func (v *simView) Member(name string) (etcd.Member, bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	m, ok := v.members[name]
	return m, ok
}

func (v *simView) Members() []etcd.Member {
	v.mu.Lock()
	defer v.mu.Unlock()
	return slices.SortedFunc(maps.Values(v.members), func(a, b etcd.Member) int { return strings.Compare(a.Name, b.Name) })
}

func (v *simView) Former(c ownership.Cliente) (etcd.Former, bool) {
	v.mu.Lock()
	defer v.mu.Unlock()
	f, ok := v.former[c]
	return f, ok && time.Since(f.Gone) < 15*time.Second
}

func (v *simView) AnyFormer() bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return len(v.former) > 0
}

func (v *simView) Synced() bool {
	v.mu.Lock()
	defer v.mu.Unlock()
	return time.Since(v.confirmed) < 2*time.Second
}

func (v *simView) Changed() <-chan struct{}                { return v.changed.Wait() }
func (v *simView) Revision() int64                         { return 0 }
func (v *simView) Target(ownership.Cliente) (string, bool) { return "", false }
func (v *simView) Targets() map[ownership.Cliente]string   { return nil }
func (v *simView) Drained(string) bool                     { return false }
