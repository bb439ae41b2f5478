package takeover

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"slices"
	"sync"
	"syscall"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/lib/notify"
	"session-manager/node/ownership"
)

// nodes is the list of cluster members in etcd's view.
type nodes interface {
	Members() []etcd.Member
	Member(name string) (etcd.Member, bool)
	Changed() <-chan struct{}
}

// Detector detects that another process has exited, without waiting for gossip or for its lease to expire (rule 9). It
// holds a keep-alive connection to each other node. If the connection breaks and two dials in a row, Redial apart, are
// refused, nothing listens on the port any more, or a firewall rejects it. Once the process's connections to the database are gone too,
// the detector records the exit and revokes the process's lease.
//
// A wrong revocation can't lead to two running owners. A node that hasn't seen the exit itself waits until the process,
// if it is alive, must have stopped (see Delay.Raise).
type Detector struct {
	Node string
	// Dial opens a keep-alive connection to the member. It fails if a different process responds at the address.
	Dial func(ctx context.Context, m etcd.Member) (net.Conn, error)
	// Connected returns the processes that are connected to the database. It is nil for SQLite, whose nodes have no firewall between them.
	Connected       func(ctx context.Context) ([]ownership.Process, error)
	Incarnation     string // of this process
	Timing          ownership.Timing
	Records         nodes
	RevokePeerLease func(ctx context.Context, m etcd.Member, by string) error
	Log             *slog.Logger

	changed notify.Change

	mu    sync.Mutex // guards seen
	seen  []string   // the last maxExits incarnations that were seen to exit
	watch sync.WaitGroup
}

// Run watches all nodes in etcd until ctx ends.
func (d *Detector) Run(ctx context.Context) {
	defer d.watch.Wait()
	watched := make(map[string]context.CancelFunc) // by incarnation
	for {
		changed := d.Records.Changed()
		present := make(map[string]bool)
		for _, m := range d.Records.Members() {
			present[m.Incarnation] = true
			if m.Name == d.Node || watched[m.Incarnation] != nil {
				continue
			}
			ctx, cancel := context.WithCancel(ctx)
			watched[m.Incarnation] = cancel
			d.watch.Go(func() { d.monitor(ctx, m) })
		}
		for incarnation, stop := range watched {
			if !present[incarnation] {
				// The key disappeared before the connection broke. Keep watching for a while, to learn whether the
				// process has exited or only lost its lease.
				time.AfterFunc(d.Timing.TTL, stop)
				delete(watched, incarnation)
			}
		}
		select {
		case <-ctx.Done():
			for _, stop := range watched {
				stop()
			}
			return
		case <-changed:
		}
	}
}

// maxExits limits the remembered exits. Older ones no longer matter, because the accounts of an exited process soon
// have other owners.
const maxExits = 64

// Changed returns a channel that is closed when another exit is detected. Call it before Ended.
func (d *Detector) Changed() <-chan struct{} { return d.changed.Wait() }

// SawExit reports whether this node has seen the process exit.
func (d *Detector) SawExit(incarnation string) bool {
	return slices.Contains(d.Ended(), incarnation)
}

// Ended returns the incarnations that this node has seen exit.
func (d *Detector) Ended() []string {
	d.mu.Lock()
	defer d.mu.Unlock()
	return slices.Clone(d.seen)
}

// monitor holds a connection to one process until ctx ends or the process has exited. The evidence for an exit is a
// broken connection followed by two refused dials in a row. A dial that times out proves nothing, because the network
// may be at fault. Neither does one that is accepted and dropped, as may happen for a moment while a process dies.
func (d *Detector) monitor(ctx context.Context, m etcd.Member) {
	connected, refused := false, 0
	var backoff time.Duration // after a dial that proves nothing; it starts short, so that the first refusal is seen early
	for ctx.Err() == nil {
		conn, err := d.connect(ctx, m)
		switch {
		case err == nil:
			connected = true
			refused = 0
			backoff = d.Timing.Redial / 32
			stop := context.AfterFunc(ctx, func() { _ = conn.Close() })
			_, _ = conn.Read(make([]byte, 1)) // blocks until the connection breaks, since the peer sends nothing
			stop()
			_ = conn.Close()
			continue
		case !connected:
			d.pause(ctx, d.Timing.Renew)
			continue
		case errors.Is(err, syscall.ECONNREFUSED):
			refused++
		default:
			refused = 0
			d.pause(ctx, backoff)
			backoff = min(2*backoff, d.Timing.Redial)
			continue
		}

		switch {
		case refused == 1:
			d.pause(ctx, d.Timing.Redial)
		case d.hasLeftDatabase(ctx, m):
			d.report(ctx, m)
			return
		default: // the database may need a moment to notice, while a firewall may stay for good
			d.pause(ctx, backoff)
			backoff = min(2*backoff, d.Timing.Renew)
		}
	}
}

// hasLeftDatabase reports whether the database lists this process and not the other one. A list without this process proves nothing,
// because a pooler may hide the names. Without the proof, a dead node's lease expires as if its machine had disappeared.
func (d *Detector) hasLeftDatabase(ctx context.Context, m etcd.Member) bool {
	if d.Connected == nil {
		return true
	}

	ctx, cancel := context.WithTimeout(ctx, d.Timing.PollTimeout)
	defer cancel()
	processes, err := d.Connected(ctx)

	lists := func(incarnation string) bool {
		return slices.ContainsFunc(processes, func(p ownership.Process) bool { return p.Incarnation == incarnation })
	}
	return err == nil && lists(d.Incarnation) && !lists(m.Incarnation)
}

func (d *Detector) pause(ctx context.Context, delay time.Duration) {
	timer := time.NewTimer(delay)
	defer timer.Stop()
	select {
	case <-ctx.Done():
	case <-timer.C:
	}
}

// connect calls Dial with a timeout.
func (d *Detector) connect(ctx context.Context, m etcd.Member) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, d.Timing.RenewTimeout)
	defer cancel()
	return d.Dial(ctx, m)
}

// report records the exit of the process and revokes its lease.
func (d *Detector) report(ctx context.Context, m etcd.Member) {
	d.mu.Lock()
	d.seen = append(d.seen, m.Incarnation)
	d.seen = d.seen[max(0, len(d.seen)-maxExits):]
	d.mu.Unlock()
	d.changed.Broadcast()
	d.Log.Warn("peer process exited: connection reset and port refuses", "node", m.Name, "address", m.Address)
	if current, ok := d.Records.Member(m.Name); ok && current.Incarnation == m.Incarnation {
		m = current // it may have a new lease by now
	}
	ctx, cancel := context.WithTimeout(ctx, d.Timing.TTL)
	defer cancel()
	if err := d.RevokePeerLease(ctx, m, d.Node); err != nil && ctx.Err() == nil {
		d.Log.Warn("revoking peer's lease failed; waiting for it to expire", "node", m.Name, "err", err)
	}
}
