package liveness

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/health"
)

// WatchPeers collects the evidence on whether this node and the others reach each other, until ctx ends.
func (l *Leaser) WatchPeers(ctx context.Context) {
	var probes sync.WaitGroup
	defer probes.Wait()
	probes.Go(func() { l.probePeers(ctx) })

	// A joining node takes accounts as soon as it has been reached, instead of at the next periodic assessment.
	contacted := l.Contacted
	gossip := l.Gossip.Changed()
	for {
		select {
		case <-ctx.Done():
			return
		case <-contacted:
			contacted = nil
		case <-gossip:
			gossip = l.Gossip.Changed()
		}

		if l.Verdict().IsJoining {
			l.Assess(ctx)
		}
	}
}

func (l *Leaser) wasContacted() bool {
	select {
	case <-l.Contacted:
		return true
	default:
		return false
	}
}

// probePeers periodically connects to all other nodes. The connections of rule 9 can't replace that: they are idle, and a new firewall rule
// often spares them.
func (l *Leaser) probePeers(ctx context.Context) {
	var identified map[string]bool // the incarnations that have responded at their addresses
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(l.Schedule.Within(health.PeerProbeInterval)):
		}

		others := l.others()
		passed := make([]bool, len(others))
		var probes sync.WaitGroup
		for i, m := range others {
			probes.Go(func() { passed[i] = l.probePeer(ctx, m, identified[m.Incarnation]) })
		}
		probes.Wait()

		next := make(map[string]bool)
		for i, m := range others {
			next[m.Incarnation] = passed[i] || identified[m.Incarnation]
		}
		identified = next
	}
}

// probePeer connects to another node, and records and reports whether that worked. Once the process has been identified at its address,
// it's enough that its kernel accepts the connection. A busy process, or one at its limit of connections, isn't unreachable.
func (l *Leaser) probePeer(ctx context.Context, m etcd.Member, isIdentified bool) bool {
	start := time.Now()
	ctx, cancel := context.WithTimeout(ctx, CheckTimeout)
	defer cancel()

	conn, err := l.Dial(ctx, m)
	if err == nil {
		_ = conn.Close() // nothing was sent that could be lost
	}
	if failure, ok := errors.AsType[*net.OpError](err); isIdentified && (!ok || failure.Op != "dial") {
		err = nil
	}

	l.mu.Lock()
	defer l.mu.Unlock()

	l.health.RecordPeer(m.Incarnation, start, time.Now(), err)
	return err == nil
}
