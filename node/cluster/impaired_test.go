package cluster

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/cluster/health"
	"session-manager/node/lib/bubble"
	"session-manager/node/ownership"
)

// These simulations leave a node impaired for good, while the rebalancer keeps trying to give it its share of the accounts.

const (
	linkedAccounts = int(simAccounts) - 1
	handoverTime   = 75 * time.Second
)

// withBalancedCluster runs a test on a cluster whose accounts all run where they belong. victim is the owner of a random account.
func withBalancedCluster(t *testing.T, seed uint64, test func(t *testing.T, s *simulation, victim *simNode)) {
	s := newSimulation(seed, "")
	s.rebalanceRate = 5

	bubble.Test(t, func(t *testing.T) {
		defer s.start()()
		time.Sleep(20*time.Second + time.Duration(s.random(int(10*time.Second))))
		s.takeMoves()

		test(t, s, s.runs()[ownership.Cliente(1+s.random(linkedAccounts))].node)

		if stranded := s.stranded(); len(stranded) > 0 {
			t.Errorf("accounts %v don't run", stranded)
		}
		if violations := slices.Concat(s.overlaps, s.store.stale); len(violations) > 0 || t.Failed() {
			t.Errorf("seed %d: violations %q; trace:\n%s", seed, violations, &s.trace)
		}
	})
}

// takeMoves returns the logins of linked accounts since its last call.
func (s *simulation) takeMoves() int {
	s.mu.Lock()
	defer s.mu.Unlock()

	moves := s.moves
	s.moves = 0
	return moves
}

// accounts returns the number of linked accounts that run on the node.
func (n *simNode) accounts() (count int) {
	for c, session := range n.sim.runs() {
		if c != simUnpaired && session.node == n {
			count++
		}
	}
	return count
}

// forEachImpairment runs a test for each impairment, with other seeds for each.
func forEachImpairment(t *testing.T, test func(t *testing.T, s *simulation, victim *simNode, i impairment)) {
	testbin.Full(t)

	for seed := range seedCount(5) * uint64(len(impairments)) {
		i := impairments[seed%uint64(len(impairments))]
		t.Run(fmt.Sprint(i, "-", seed), func(t *testing.T) {
			withBalancedCluster(t, seed, func(t *testing.T, s *simulation, victim *simNode) { test(t, s, victim, i) })
		})
	}
}

func TestRule8ImpairedNodeLosesOnlyWhatItCannotServe(t *testing.T) {
	forEachImpairment(t, func(t *testing.T, s *simulation, victim *simNode, i impairment) {
		owned := victim.accounts()
		victim.impair(i)
		time.Sleep(handoverTime)

		keeps := 0
		maxMoves := linkedAccounts + owned // a ring with fewer members can also move an account between the others
		if i == noMemory {
			keeps = owned
			maxMoves = 0
		}
		if got := victim.accounts(); got != keeps {
			t.Errorf("the node runs %d accounts, want %d", got, keeps)
		}

		time.Sleep(2 * time.Minute)
		if moves := s.takeMoves(); moves > maxMoves || victim.accounts() != keeps {
			t.Errorf("%d moves, want at most %d; the node runs %d accounts", moves, maxMoves, victim.accounts())
		}
	})
}

// The impaired node restarts, and random faults strike the whole cluster. Afterwards all accounts come to rest where they can be served.
func TestRule8ImpairedNodeAmongOtherFaults(t *testing.T) {
	forEachImpairment(t, func(t *testing.T, s *simulation, victim *simNode, i impairment) {
		victim.impair(i)
		victim.kill()
		victim.boot(1)
		s.injectFault(2)
		s.injectFault(3)
		s.heal()
		time.Sleep(4 * time.Minute)

		if moves := s.takeMoves(); moves > 8*linkedAccounts {
			t.Errorf("%d moves, want at most two for each account and each of the four faults", moves)
		}

		time.Sleep(time.Minute)
		if moves := s.takeMoves(); moves > 0 || victim.accounts() > 0 {
			t.Errorf("%d late moves, and the impaired node runs %d accounts", moves, victim.accounts())
		}
	})
}

func TestRule8ImpairmentOfAllNodesMovesNothing(t *testing.T) {
	forEachImpairment(t, func(t *testing.T, s *simulation, _ *simNode, i impairment) {
		for _, n := range s.nodes {
			n.impair(i)
			time.Sleep(time.Duration(s.random(int(3 * time.Second))))
		}

		time.Sleep(2 * time.Minute)
		if moves := s.takeMoves(); moves > 0 || s.handedOver > 0 {
			t.Errorf("%d moves, %d handovers", moves, s.handedOver)
		}
	})
}

func TestRule8CrashingNodeStopsTakingAccounts(t *testing.T) {
	const lifetime = 40 * time.Second

	for seed := range seedCount(5) {
		withBalancedCluster(t, seed, func(t *testing.T, s *simulation, victim *simNode) {
			for crash := 1; crash <= 6; crash++ {
				victim.kill()
				victim.crashes = health.CountCrash(victim.crashes, lifetime)
				victim.boot(crash)
				time.Sleep(lifetime)

				if moves := s.takeMoves(); (moves > 0) != (crash <= 3) || (victim.accounts() > 0) != (crash < 3) {
					t.Errorf("after crash %d: %d moves, and the node runs %d accounts", crash, moves, victim.accounts())
				}
			}
		})
	}
}
