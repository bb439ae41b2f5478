package app

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/router/admin"
)

const (
	// maxListedPins limits the size of /cluster, which the console requests every second.
	maxListedPins = 100
	// nodeLookupTimeout is shorter than the drain command's timeout, so that the command can report a database that hangs.
	nodeLookupTimeout = 3 * time.Second
)

// pinList describes the pinned accounts in /cluster.
type pinList struct {
	Total int   `json:"total"`
	Items []pin `json:"items"`
}

type pin struct {
	Cliente ownership.Cliente `json:"cliente_id"`
	Node    string            `json:"node"`
}

// listPins counts the pinned accounts, and lists those with the lowest IDs.
func listPins(targets map[ownership.Cliente]string) pinList {
	list := pinList{Total: len(targets)}
	for _, c := range slices.Sorted(maps.Keys(targets))[:min(len(targets), maxListedPins)] {
		list.Items = append(list.Items, pin{c, targets[c]})
	}
	return list
}

// SetTarget records the node to which an operator has pinned an account. An empty node leaves the account to the ring.
func (a *app) SetTarget(ctx context.Context, c ownership.Cliente, node string) error {
	if _, ok := a.view.Member(node); node != "" && !ok {
		return fmt.Errorf("%w: %q", admin.ErrUnknownNode, node)
	}
	return a.etcd.PutTarget(ctx, c, node)
}

// SetDrain records whether an operator wants a node to own no accounts. It returns a warning if no other node can take them.
func (a *app) SetDrain(ctx context.Context, node string, drain bool) (warning string, err error) {
	if err := a.requireKnownNode(ctx, node); err != nil {
		return "", err
	}
	if err := a.etcd.PutDrain(ctx, node, drain); err != nil {
		return "", err
	}

	// A node that has just been drained stays on the ring until it has published its new state.
	takesAccounts := func(other string) bool { return other != node && !a.view.Drained(other) }
	if !drain || slices.ContainsFunc(a.placement.RingMembers(), takesAccounts) {
		return "", nil
	}
	return fmt.Sprintf("No other node accepts accounts. Those of %s stay offline, even after a restart, "+
		"until another node does or you undo the drain.", node), nil
}

// requireKnownNode returns an error unless the node is a member, is drained, or is missing. Only the last case needs the database.
func (a *app) requireKnownNode(ctx context.Context, node string) error {
	if _, ok := a.view.Member(node); ok || a.view.Drained(node) {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, nodeLookupTimeout)
	defer cancel()
	records, err := a.store.Nodes.List(ctx)
	if err != nil {
		return fmt.Errorf("%w: %w", admin.ErrNodeLookup, err)
	}

	if !slices.ContainsFunc(records, func(r account.NodeRecord) bool { return r.Name == node }) {
		return fmt.Errorf("%w: %q", admin.ErrUnknownNode, node)
	}
	return nil
}
