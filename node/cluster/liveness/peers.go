package liveness

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"

	"session-manager/node/cluster/etcd"
	"session-manager/node/cluster/health"
	"session-manager/node/lib/certificate"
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
	var known map[string]peerState // by incarnation
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(l.Schedule.Within(health.PeerProbeInterval)):
		}

		others := l.others()
		states := make([]peerState, len(others))
		var probes sync.WaitGroup
		for i, m := range others {
			probes.Go(func() { states[i] = l.probePeer(ctx, m, known[m.Incarnation]) })
		}
		probes.Wait()

		known = make(map[string]peerState)
		for i, m := range others {
			known[m.Incarnation] = states[i]
		}
	}
}

// peerState is what the earlier probes have shown about another process.
type peerState uint8

const (
	unidentified peerState = iota // it has never responded at its address
	identified
	silent // neither probes nor requests got a response; requests cease once its accounts have moved
)

// unansweredMemory is how long a request without a response confirms the probes' timeouts.
const unansweredMemory = 30 * time.Second

// probePeer connects to another node, and records whether that worked. A process that has been identified at its address may be slow to
// respond, or at its limit of connections, without being unreachable.
func (l *Leaser) probePeer(ctx context.Context, m etcd.Member, state peerState) peerState {
	start := time.Now()
	ctx, cancel := context.WithTimeout(ctx, CheckTimeout)
	defer cancel()

	conn, err := l.Dial(ctx, m)
	failure, _ := errors.AsType[*net.OpError](err)
	switch {
	case err == nil:
		_ = conn.Close() // nothing was sent that could be lost
		state = identified
	case certificate.IsRejection(err):
		err = health.ErrCertificate
	case state == unidentified, failure != nil && failure.Op == "dial":
	case isTimeout(err) && !l.eitherIsOverloaded(m) && (state == silent || l.missesResponses(m)):
		err = health.ErrSilent
		state = silent
	default:
		err = nil
	}

	l.mu.Lock()
	defer l.mu.Unlock()

	l.health.RecordPeer(m.Incarnation, start, time.Now(), err)
	return state
}

func isTimeout(err error) bool {
	failure, ok := errors.AsType[net.Error](err)
	return ok && failure.Timeout()
}

func (l *Leaser) eitherIsOverloaded(m etcd.Member) bool {
	return m.Fails(string(health.Overload)) || l.Verdict().Fails(string(health.Overload))
}

func (l *Leaser) missesResponses(m etcd.Member) bool {
	return l.LastUnanswered != nil && time.Since(l.LastUnanswered(m.Address)) < unansweredMemory
}
