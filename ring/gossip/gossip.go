// Package gossip tracks which nodes are alive. It wraps hashicorp/memberlist and exposes its state as snapshots
// (Gossip.Alive). The result is a hint for placement, never a proof: etcd decides ownership.
package gossip

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/hashicorp/memberlist"
)

// rejoin is the interval at which missing seeds are joined again. memberlist forgets dead nodes after 30 s, so a longer
// partition would otherwise never heal.
const rejoin = 10 * time.Second

// ErrListen means that the gossip address can't be bound at the moment.
var ErrListen = errors.New("cannot listen for gossip")

// Member is a node that is alive according to gossip.
type Member struct {
	Name    string
	Address string // gossip address, host:port
}

// Gossip is this node's membership in the cluster's gossip.
type Gossip struct {
	list     *memberlist.Memberlist
	cfg      Config
	ring     *memberlist.Keyring // nil: not encrypted
	log      *slog.Logger
	alive    atomic.Pointer[[]Member] // sorted by name; replaced, never modified
	conflict atomic.Pointer[nameConflict]

	// mu guards the three fields below. memberlist holds its own lock during callbacks, so take no other lock while
	// holding mu.
	mu      sync.Mutex
	members map[string]Member
	others  map[string]nameConflict // conflicts of other nodes that were logged, by name
	changed chan struct{}

	seedsChanged chan struct{} // capacity 1: the seeds have changed
	stop         chan struct{}
	once         sync.Once
	loop         sync.WaitGroup
}

// Start starts gossiping. It joins the other nodes in the background.
func Start(cfg Config) (*Gossip, error) {
	g := &Gossip{
		cfg: cfg, log: cfg.Log, members: make(map[string]Member),
		changed: make(chan struct{}), seedsChanged: make(chan struct{}, 1), stop: make(chan struct{}),
	}
	g.alive.Store(&[]Member{})
	mc, err := cfg.memberlist()
	if err != nil {
		return nil, err
	}
	mc.Events, mc.Conflict = g, g
	g.ring = mc.Keyring
	g.list, err = memberlist.Create(mc)
	if err != nil {
		return nil, fmt.Errorf("%w on %s: %w", ErrListen, cfg.Bind, err)
	}
	g.loop.Go(g.keepJoined)
	return g, nil
}

// keepJoined periodically joins the seeds that are not known to be alive.
func (g *Gossip) keepJoined() {
	failed := make(map[string]bool) // seeds whose failure was logged since they last joined
	ticker := time.NewTicker(rejoin)
	defer ticker.Stop()
	for {
		g.join(failed)
		select {
		case <-g.stop:
			return
		case <-g.seedsChanged:
		case <-ticker.C:
		}
	}
}

// SeedsChanged signals that the seeds have changed, so that they are joined without waiting for the next interval.
func (g *Gossip) SeedsChanged() {
	select {
	case g.seedsChanged <- struct{}{}:
	default:
	}
}

// join joins the seeds one at a time, so that Close waits for at most one.
func (g *Gossip) join(failed map[string]bool) {
	known := make(map[string]bool)
	for _, m := range g.Alive() {
		known[m.Address] = true
	}
	for _, seed := range g.cfg.Seeds() {
		select {
		case <-g.stop:
			return
		default:
		}
		if known[seed] {
			delete(failed, seed)
			continue
		}
		if _, err := g.list.Join([]string{seed}); err != nil && !failed[seed] {
			failed[seed] = true
			g.log.Warn("joining gossip peer failed; retrying", "address", seed, "err", oneLine(err.Error()))
		}
	}
}

// Use replaces the secrets. The first one encrypts from then on. It returns an error if gossip was started without
// encryption or secrets is empty.
func (g *Gossip) Use(secrets [][]byte) error {
	ring := g.ring
	if ring == nil || len(secrets) == 0 {
		return errors.New("gossip: encryption cannot be turned on or off while running")
	}
	for _, secret := range secrets {
		if err := ring.AddKey(secret); err != nil {
			return fmt.Errorf("gossip: %w", err)
		}
	}
	if err := ring.UseKey(secrets[0]); err != nil {
		return fmt.Errorf("gossip: %w", err)
	}
	for _, old := range slices.Clone(ring.GetKeys()) { // RemoveKey shifts the slice that GetKeys returns
		if !slices.ContainsFunc(secrets, func(s []byte) bool { return bytes.Equal(s, old) }) {
			if err := ring.RemoveKey(old); err != nil {
				return fmt.Errorf("gossip: %w", err)
			}
		}
	}
	return nil
}

// Alive returns the live nodes, including this one, sorted by name. The caller must not modify the slice.
func (g *Gossip) Alive() []Member { return *g.alive.Load() }

// Changed returns a channel that is closed when Alive next changes. Call it before Alive.
func (g *Gossip) Changed() <-chan struct{} {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.changed
}

// Addr returns the address that other nodes dial.
func (g *Gossip) Addr() string { return g.list.LocalNode().Address() }

// Leave announces that this node is leaving, and waits up to timeout for the announcement to spread.
func (g *Gossip) Leave(timeout time.Duration) error {
	if g.list.NumMembers() == 1 {
		return nil
	}
	return g.list.Leave(timeout)
}

// Close stops gossiping. Unless Leave was called first, the other nodes see a crash. Close waits up to 2 s for a join
// in progress. A probe in flight may outlive Close by up to 2 s, because memberlist offers no way to wait for it.
func (g *Gossip) Close() error {
	g.once.Do(func() { close(g.stop) })
	g.loop.Wait()
	return g.list.Shutdown()
}

// NotifyJoin implements memberlist.EventDelegate. memberlist holds its lock during the call, so it must not block.
func (g *Gossip) NotifyJoin(n *memberlist.Node) { g.update(n, true) }

// NotifyUpdate implements memberlist.EventDelegate.
func (g *Gossip) NotifyUpdate(n *memberlist.Node) { g.update(n, true) }

// NotifyLeave implements memberlist.EventDelegate.
func (g *Gossip) NotifyLeave(n *memberlist.Node) { g.update(n, false) }

func (g *Gossip) update(n *memberlist.Node, alive bool) {
	m := Member{Name: n.Name, Address: n.Address()}
	g.mu.Lock()
	defer g.mu.Unlock()
	if alive {
		g.members[m.Name] = m
	} else {
		delete(g.members, m.Name)
		// The node may have restarted at another address, which was rejected while the old one counted as alive.
		g.SeedsChanged()
	}
	snapshot := make([]Member, 0, len(g.members))
	for _, m := range g.members {
		snapshot = append(snapshot, m)
	}
	slices.SortFunc(snapshot, func(a, b Member) int { return strings.Compare(a.Name, b.Name) })
	g.alive.Store(&snapshot)
	close(g.changed)
	g.changed = make(chan struct{})
}
