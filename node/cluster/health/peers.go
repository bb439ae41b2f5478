package health

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"session-manager/node/cluster/etcd"
)

// PeerProbeInterval is how often a node connects to the peer port of each other node.
const PeerProbeInterval = 5 * time.Second

// The ports on which nodes reach each other. They are named like their flags, such as --peer-advertise.
const (
	peerPort   = "peer"
	gossipPort = "gossip"
)

// LinkError says why a connection that another node has accepted is of no use. Findings quote it.
type LinkError string

func (e LinkError) Error() string { return string(e) }

// The causes that are no firewall or wrong address.
const (
	ErrCertificate LinkError = "a peer certificate has expired or isn't trusted"
	ErrSilent      LinkError = "it accepts connections but doesn't respond, as with a wrong MTU"
)

var errNotInGossip = errors.New("not alive in gossip")

// link is the way from this node to one port of another process.
type link struct{ incarnation, port string }

// RecordPeer records the result of an attempt, from start to now, to connect to the peer port of another process.
func (s *State) RecordPeer(incarnation string, start, now time.Time, err error) {
	s.link(incarnation, peerPort).record(start, now, err)
}

func (s *State) link(incarnation, port string) *evidence {
	key := link{incarnation, port}
	if s.links[key] == nil {
		s.links[key] = &evidence{hasPassed: true} // a process that is still starting gets the usual patience
	}
	return s.links[key]
}

// unreached returns the ports that this node can't reach. A node without etcd forgets them, because it may have been dialing processes
// that are gone.
func (s *State) unreached(now time.Time, f Facts) (ports []etcd.Port) {
	isCurrent := make(map[string]bool)
	for _, m := range f.Others {
		if !f.IsVouchedFor || m.State == etcd.StateDraining {
			continue
		}
		isCurrent[m.Incarnation] = true

		var err error
		if !slices.Contains(f.Gossip, m.Name) {
			err = errNotInGossip
		}
		s.link(m.Incarnation, gossipPort).record(now, now, err)

		// A link must also work for a while, because a node whose gossip only goes out announces itself as alive every 30 s.
		for _, port := range []string{peerPort, gossipPort} {
			e := s.link(m.Incarnation, port)
			if e.evaluate(now, lostAfter, lostAfter); e.isFaulty {
				cause, _ := errors.AsType[LinkError](e.err)
				ports = append(ports, etcd.Port{Incarnation: m.Incarnation, Kind: port, Since: e.since.Unix(), Cause: string(cause)})
			}
		}
	}

	maps.DeleteFunc(s.links, func(l link, _ *evidence) bool { return !isCurrent[l.incarnation] })
	return ports
}

// isJoining reports whether this process still waits to be reached before it takes accounts. That usually takes milliseconds, because
// nodes of all releases connect to a new process immediately (rule 9). A node doesn't wait unless another one serves accounts.
func (s *State) isJoining(now time.Time, f Facts) bool {
	if f.Self.Lease != 0 && !f.Self.IsJoining {
		return false // a process joins only once
	}
	if !f.IsVouchedFor || s.joiningSince.IsZero() {
		s.joiningSince = now
	}

	hasCluster := slices.ContainsFunc(f.Others, func(m etcd.Member) bool { return m.State == etcd.StateReady || m.State == etcd.StateFull })
	hasGossip := slices.ContainsFunc(f.Others, func(m etcd.Member) bool { return slices.Contains(f.Gossip, m.Name) })
	return hasCluster && (!f.WasContacted || !hasGossip)
}

// checkPeers returns an error if this node is the one that yields for a broken link.
func (s *State) checkPeers(now time.Time, f Facts) error {
	if broken := blame(append(slices.Clone(f.Others), f.Self))[f.Self.Name]; len(broken) > 0 {
		return errors.New(describeLinks(broken))
	}

	// Nodes of release 1.1 don't publish whom they can't reach.
	if f.Self.IsJoining && !f.WasContacted && now.Sub(s.joiningSince) >= lostAfter {
		return fmt.Errorf("no node has reached %s", describePort(f.Self, peerPort))
	}
	return nil
}
