package health

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"session-manager/node/cluster/etcd"
)

// brokenLink is a port of one node that another can't reach.
type brokenLink struct {
	from, to *etcd.Member
	port     etcd.Port
}

func (l brokenLink) involves(m *etcd.Member) bool { return l.from == m || l.to == m }

// blame returns the nodes that must yield so that all others reach each other, by name and with their broken links. Nodes with the same
// view of etcd agree on the result. It repeatedly picks a node, and drops its links:
//
//	broken links        yields  because
//	a→c, b→c            c       it is in the most broken pairs
//	a→b, a is drained   a       it has no accounts to lose
//	a→b                 b       b can still forward requests to a, but not a to b
//	a→b, b→a            b       its process is younger
func blame(members []etcd.Member) map[string][]brokenLink {
	blamed := make(map[string][]brokenLink)
	for links := brokenLinks(members); len(links) > 0; {
		var suspects []suspect
		for i := range members {
			suspects = append(suspects, newSuspect(&members[i], links))
		}

		worst := slices.MaxFunc(suspects, func(a, b suspect) int {
			return cmp.Or(
				cmp.Compare(a.pairs, b.pairs),
				cmp.Compare(idleness[a.State], idleness[b.State]),
				cmp.Compare(a.inbound, b.inbound),
				cmp.Compare(a.Incarnation, b.Incarnation), // a ULID begins with its time
			)
		})

		blamed[worst.Name] = worst.links
		links = slices.DeleteFunc(links, func(l brokenLink) bool { return l.involves(worst.Member) })
	}
	return blamed
}

// idleness ranks the states in which a node takes no accounts anyway.
var idleness = map[string]int{etcd.StateResting: 1, etcd.StateCutOff: 2, etcd.StateDrained: 3}

// brokenLinks returns the broken links between processes that are still members and aren't shutting down.
func brokenLinks(members []etcd.Member) (links []brokenLink) {
	for i, from := range members {
		for _, port := range from.Unreached {
			j := slices.IndexFunc(members, func(m etcd.Member) bool { return m.Incarnation == port.Incarnation })
			if j >= 0 && from.State != etcd.StateDraining && members[j].State != etcd.StateDraining {
				links = append(links, brokenLink{&members[i], &members[j], port})
			}
		}
	}
	return links
}

// suspect is a node with its share of the broken links.
type suspect struct {
	*etcd.Member
	links   []brokenLink
	pairs   int // other nodes in links
	inbound int // links that lead to this node
}

func newSuspect(m *etcd.Member, links []brokenLink) suspect {
	s := suspect{Member: m}
	others := make(map[*etcd.Member]bool)
	for _, l := range links {
		switch m {
		case l.from:
			others[l.to] = true
		case l.to:
			others[l.from] = true
			s.inbound++
		default:
			continue
		}
		s.links = append(s.links, l)
	}

	s.pairs = len(others)
	return s
}

// maxDescribedPorts keeps a finding readable in a large cluster.
const maxDescribedPorts = 4

// describeLinks returns a text such as "a, b can't reach c's --peer-advertise address 10.0.0.3:3002". The ports that the most nodes miss
// come first.
func describeLinks(links []brokenLink) string {
	var ports []string
	missedBy := make(map[string][]string)
	for _, l := range links {
		port := describePort(*l.to, l.port.Kind)
		if l.port.Cause != "" {
			port += ", because " + l.port.Cause
		}
		if missedBy[port] == nil {
			ports = append(ports, port)
		}
		missedBy[port] = append(missedBy[port], l.from.Name)
	}
	slices.SortStableFunc(ports, func(a, b string) int { return cmp.Compare(len(missedBy[b]), len(missedBy[a])) })

	var texts []string
	for _, port := range ports[:min(len(ports), maxDescribedPorts)] {
		texts = append(texts, fmt.Sprintf("%s can't reach %s", strings.Join(missedBy[port], ", "), port))
	}
	return strings.Join(texts, "; ")
}

func describePort(m etcd.Member, kind string) string {
	address := m.Address
	if kind == gossipPort {
		address = m.Gossip
	}
	return fmt.Sprintf("%s's --%s-advertise address %s", m.Name, kind, address)
}
