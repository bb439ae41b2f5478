package cluster

import (
	"context"
	"errors"
	"net"
	"slices"
	"syscall"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/health"
	"session-manager/node/cluster/liveness"
)

// impairment is a fault with which a node keeps its lease. Unlike other faults, it outlasts simulation.heal and the node's process.
type impairment string

const (
	closedPeerPort impairment = "peer-port" // others can't connect to it
	noOutbound     impairment = "outbound"  // it can't connect to others
	noGossip       impairment = "gossip"    // it and the others don't see each other in gossip
	noWhatsApp     impairment = "whatsapp"
	badDisk        impairment = "disk"
	noMemory       impairment = "memory"
)

var impairments = []impairment{closedPeerPort, noOutbound, noGossip, noWhatsApp, badDisk, noMemory}

func (n *simNode) impair(i impairment) { n.impairment.Store(i) }

func (n *simNode) has(i impairment) bool { return n.impairment.Load() == i }

// dial connects to another node's peer port.
func (n *simNode) dial(_ context.Context, m etcd.Member) (net.Conn, error) {
	to := n.sim.nodes[slices.IndexFunc(n.sim.nodes, func(other *simNode) bool { return other.name == m.Name })]
	if n.has(noOutbound) || to.has(closedPeerPort) || to.crashed() {
		return nil, &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}
	}

	to.mu.Lock()
	to.markContacted()
	to.mu.Unlock()

	conn, _ := net.Pipe()
	return conn, nil
}

// listen returns a channel that is closed when another node has reached the node's new process. If the port is open, the others' detectors
// do that immediately.
func (n *simNode) listen() <-chan struct{} {
	contacted, mark := context.WithCancel(context.Background())
	if !n.has(closedPeerPort) {
		mark()
	}

	n.mu.Lock()
	defer n.mu.Unlock()

	n.markContacted = mark
	return contacted.Done()
}

// runChecks returns a loop that reports a check to the leaser, at the production intervals.
func runChecks(l *liveness.Leaser, name health.Check, check func(ctx context.Context) error) func(context.Context) {
	return func(ctx context.Context) {
		for ctx.Err() == nil {
			start := time.Now()
			checkCtx, cancel := context.WithTimeout(ctx, liveness.CheckTimeout)
			err := check(checkCtx)
			cancel()
			if ctx.Err() != nil {
				return
			}
			l.RecordCheck(name, start, err)

			pause := liveness.CheckInterval
			if err != nil {
				pause = liveness.CheckRetryInterval
			}
			select {
			case <-ctx.Done():
			case <-time.After(pause):
			}
		}
	}
}

// failsWith returns a check that fails while the node has an impairment.
func (n *simNode) failsWith(i impairment) func(context.Context) error {
	return func(context.Context) error {
		if n.has(i) {
			return errors.New(string(i))
		}
		return nil
	}
}

// checkWhatsApp connects to WhatsApp, or times out.
func (n *simNode) checkWhatsApp(ctx context.Context) error {
	select { // not at a round time; see jitter
	case <-time.After(time.Millisecond + time.Duration(n.sim.chance.of(int(20*time.Millisecond), n.name, "greet"))):
	case <-ctx.Done():
	}
	if n.isWhatsAppCut() {
		<-ctx.Done()
	}
	return ctx.Err()
}

func (n *simNode) isWhatsAppCut() bool {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.whatsAppCut || n.has(noWhatsApp)
}

func (n *simNode) setWhatsAppCut(cut bool) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.whatsAppCut = cut
}
