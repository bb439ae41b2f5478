package cluster

import (
	"context"
	"crypto/x509"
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
	closedPeerPort     impairment = "peer-port" // others can't connect to it
	noOutbound         impairment = "outbound"  // it can't connect to others
	noGossip           impairment = "gossip"    // it and the others don't see each other in gossip
	noWhatsApp         impairment = "whatsapp"
	noDNS              impairment = "dns" // its sockets to WhatsApp stay open, but probes and webhooks hang
	expiredCertificate impairment = "certificate"
	badDisk            impairment = "disk"
	noMemory           impairment = "memory"
)

var impairments = []impairment{closedPeerPort, noOutbound, noGossip, noWhatsApp, badDisk, noMemory, noDNS, expiredCertificate}

func (n *simNode) impair(i impairment) { n.impairment.Store(i) }

func (n *simNode) has(i impairment) bool { return n.impairment.Load() == i }

// dial connects to another node's peer port.
func (n *simNode) dial(_ context.Context, m etcd.Member) (net.Conn, error) {
	to := n.sim.nodes[slices.IndexFunc(n.sim.nodes, func(other *simNode) bool { return other.name == m.Name })]
	if n.has(noOutbound) || to.has(closedPeerPort) || to.crashed() {
		return nil, &net.OpError{Op: "dial", Err: syscall.ECONNREFUSED}
	}
	if n.has(expiredCertificate) || to.has(expiredCertificate) {
		return nil, x509.CertificateInvalidError{Reason: x509.Expired}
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
		var failedAt time.Time
		for ctx.Err() == nil {
			start := time.Now()
			checkCtx, cancel := context.WithTimeout(ctx, liveness.CheckTimeout)
			err := check(checkCtx)
			cancel()
			if ctx.Err() != nil {
				return
			}
			l.RecordCheck(name, start, err)

			if err != nil {
				failedAt = time.Now()
			}
			select {
			case <-ctx.Done():
			case <-time.After(liveness.CheckPause(failedAt)):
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

// simWhatsApp is a process's way to WhatsApp.
type simWhatsApp struct {
	node   *simNode
	leaser *liveness.Leaser
	err    error // of the last attempt to connect
}

func (w *simWhatsApp) watch(ctx context.Context) { w.leaser.WatchWhatsApp(ctx, w) }

// Reachable also stands in for the node's webhooks, and for sessions that reconnect.
func (w *simWhatsApp) Reachable() error {
	switch {
	case w.node.has(noDNS):
		w.leaser.SuspectNetwork()
	case w.node.isWhatsAppCut():
		w.err = context.DeadlineExceeded
	}
	return w.err
}

// Probe connects to WhatsApp, or times out after the 10 s of a real dial.
func (w *simWhatsApp) Probe(ctx context.Context, _ time.Duration) error {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()

	n := w.node
	select { // not at a round time; see jitter
	case <-time.After(time.Millisecond + time.Duration(n.sim.chance.of(int(20*time.Millisecond), n.name, "greet"))):
	case <-ctx.Done():
	}
	if n.isWhatsAppCut() || n.has(noDNS) {
		<-ctx.Done()
	}

	w.err = ctx.Err()
	return w.err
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
