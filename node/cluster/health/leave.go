package health

import (
	"slices"
	"time"

	"session-manager/node/cluster/etcd"
)

// cutOffAfter is how long this node alone must lack something before it counts as cut off. In a general outage the others notice by then:
// their next attempt is up to 10 s later, and they need lostAfter to be sure.
const cutOffAfter = 30 * time.Second

// lacksOf returns the faults that make a node leave, and the Unix time of the earliest. No other fault may count, because release 1.1
// takes any lack as a reason not to hand accounts to a node.
func lacksOf(faults []fault) (lacks etcd.Lack, since int64) {
	var checks []string
	for _, f := range faults {
		if f.effect != Leave {
			continue
		}

		checks = append(checks, string(f.check))
		if since == 0 || f.since.Unix() < since {
			since = f.since.Unix()
		}
	}
	return etcd.LackOf(checks), since
}

// decideCutOff updates s.isCutOff, and returns the nodes that can take this node's accounts. While etcd doesn't vouch for the node, it
// doesn't become cut off: its view of the others is stale, and no account could move.
func (s *State) decideCutOff(now time.Time, faults []fault, f Facts) (targets []string) {
	lacks, _ := lacksOf(faults)
	failsNow := slices.ContainsFunc(faults, func(f fault) bool { return f.effect == Leave && f.until.IsZero() })

	isAlone, targets := compare(lacks, f.Others)
	if !isSevere(lacks) && len(targets) == 0 {
		isAlone = false
	}

	switch {
	case !lacks.Any() || f.IsVouchedFor && !isAlone:
		s.aloneSince = time.Time{}
		s.isCutOff = false
	case !f.IsVouchedFor || len(targets) == 0:
		s.aloneSince = time.Time{} // a node that is cut off stays so
	case s.aloneSince.IsZero():
		s.aloneSince = now
	case now.Sub(s.aloneSince) >= cutOffAfter && failsNow:
		s.isCutOff = true
	}
	return targets
}

// compare reports whether at least half of all nodes are better off than one with the given lacks, or at least have other
// faults. If so, it returns those that can take its accounts, which may be none while all are full.
func compare(lacks etcd.Lack, others []etcd.Member) (isAlone bool, targets []string) {
	better := 0
	unrelated := 0
	all := 1 // this node
	for _, m := range others {
		if m.State == etcd.StateDraining {
			continue // it is shutting down
		}

		all++
		switch {
		case m.Lacks == etcd.LacksNothing, m.Lacks.Any() && isSevere(lacks) && !isSevere(m.Lacks):
			better++
			if m.State == etcd.StateReady {
				targets = append(targets, m.Name)
			}
		case m.Lacks.Any() && !slices.ContainsFunc(m.Lacks.Checks(), lacks.Has):
			unrelated++
		}
	}

	if better == 0 || 2*(better+unrelated) < all {
		return false, nil
	}
	return true, targets
}

// isSevere reports whether any of the lacks isn't mild.
func isSevere(lacks etcd.Lack) bool {
	return slices.ContainsFunc(lacks.Checks(), func(check string) bool { return !isMild(check) })
}
