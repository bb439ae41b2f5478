package health

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"session-manager/node/cluster/etcd"
)

// checkFlags returns an error if, for any policy flag, another value is at least as common as this node's. Nodes that don't publish the
// flag don't count.
func checkFlags(self etcd.Member, others []etcd.Member) error {
	var differences []string
	for flag, own := range self.Flags {
		nodes := map[string][]string{own: {self.Name}} // by value
		for _, m := range others {
			if value, ok := m.Flags[flag]; ok && m.State != etcd.StateDraining {
				nodes[value] = append(nodes[value], m.Name)
			}
		}

		for _, value := range slices.Sorted(maps.Keys(nodes)) {
			if value != own && len(nodes[value]) >= len(nodes[own]) {
				differences = append(differences, fmt.Sprintf("--%s is %s, but %s on %s", flag, own, value, strings.Join(nodes[value], ", ")))
				break
			}
		}
	}

	if len(differences) == 0 {
		return nil
	}
	slices.Sort(differences)
	return errors.New(strings.Join(differences, "; "))
}
