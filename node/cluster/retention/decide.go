// Package retention decides how long a cluster keeps events and idempotency keys. reconcile.Retention deletes them.
//
// Each node has its own flags, and any node may be the one that deletes. So a longer retention applies immediately, and a shorter one only
// when all nodes have published it for a while. For example, in a cluster that keeps events forever:
//
//	12:00  node1 restarts with 24h  forever, because node2 has another value
//	12:01  node2 stops              forever, because node1 has been alone only briefly
//	12:02  node2 starts with 24h    forever
//	12:11                           24h
package retention

import (
	"fmt"
	"slices"
	"time"

	"session-manager/node/cluster/etcd"
)

// The keys of the two retentions in etcd.Member.Flags.
const (
	EventsFlag = "events-retention"
	KeysFlag   = "idempotency-retention"
)

const (
	// defaultEvents outlasts a webhook's outage over a long weekend, without making the database an archive of conversations.
	defaultEvents = 7 * 24 * time.Hour

	// settleTime is how long all nodes must agree on a shorter retention. A node that has shut down leaves no record, so this must outlast
	// a reboot, and the time between the first and the last node of a cluster's start.
	settleTime = 10 * time.Minute

	forever time.Duration = 0
	unset                 = "unset"
)

// Format returns the published form of a flag, which is nil if the node wasn't given it.
func Format(flag *time.Duration) string {
	if flag == nil {
		return unset
	}
	return flag.String()
}

// nodes is what a node has just read about its cluster.
type nodes struct {
	running  []etcd.Member // starts with this node
	missing  []string
	isSingle bool // there is no etcd server, so no other node can exist
}

// decision is the retention that is in force for one flag.
type decision struct {
	value      time.Duration
	obstacle   string // why a node's shorter value isn't in force; "" if no node has one
	isSettling bool   // only settleTime remains to pass
}

// decide returns the retention that follows current. settled is how long the previous decisions have had isSettling.
func decide(flag string, current time.Duration, n nodes, settled time.Duration) decision {
	var obstacle string
	var values []time.Duration
	var names []string // of the nodes with those values
	for _, m := range n.running {
		value, err := time.ParseDuration(m.Flags[flag])
		switch {
		case m.Flags[flag] == unset: // forgetting the flag must not delete what the operator meant to keep
			current = longer(current, defaultEvents)
			obstacle = m.Name + " runs without the flag"
		case err != nil:
			obstacle = m.Name + " runs a release that doesn't publish the flag"
		default:
			current = longer(current, value)
			values = append(values, value)
			names = append(names, m.Name)
		}
	}

	for _, value := range values {
		if value != values[0] {
			obstacle = "the nodes have different values"
		}
	}

	shorter := slices.IndexFunc(values, func(value time.Duration) bool { return value != current })
	switch {
	case shorter < 0:
		return decision{value: current}
	case obstacle != "":
		return decision{value: current, obstacle: fmt.Sprintf("%s (%s has %v)", obstacle, names[shorter], values[shorter])}
	case len(n.missing) > 0:
		return decision{value: current, obstacle: n.missing[0] + " is missing"}
	case settled < settleTime && !n.isSingle:
		obstacle = fmt.Sprintf("all nodes must first have had it for %.0f minutes", settleTime.Minutes())
		return decision{value: current, obstacle: obstacle, isSettling: true}
	}
	return decision{value: values[0]}
}

func longer(a, b time.Duration) time.Duration {
	if a == forever || b == forever {
		return forever
	}
	return max(a, b)
}

func describe(retention time.Duration) string {
	if retention == forever {
		return "forever"
	}
	return retention.String()
}
