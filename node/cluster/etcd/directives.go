package etcd

import (
	"context"
	"maps"
	"slices"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"

	"session-manager/node/ownership"
)

// An operator's directives are keys without a lease, so they survive restarts and last until they are undone:
//
//	moves/<cliente>  the node that should own the account, overriding the ring
//	drains/<node>    the node should own no accounts

// PutTarget sets the node that should own the account. An empty node leaves the choice to the ring again.
func (c *Client) PutTarget(ctx context.Context, cliente ownership.Cliente, node string) error {
	return c.putDirective(ctx, "moves/"+cliente.String(), node)
}

// PutDrain sets whether the node is drained.
func (c *Client) PutDrain(ctx context.Context, node string, drain bool) error {
	value := ""
	if drain {
		value = "drain"
	}
	return c.putDirective(ctx, "drains/"+node, value)
}

// putDirective writes a key, or deletes it if value is empty.
func (c *Client) putDirective(ctx context.Context, key, value string) error {
	ctx, call, done := c.begin(ctx)
	defer done()
	op := clientv3.OpPut(c.prefix+key, value)
	if value == "" {
		op = clientv3.OpDelete(c.prefix + key)
	}
	_, err := c.kv.Txn(ctx).Then(op).Commit()
	return call.outcome(err)
}

// directives holds the current directives, notifications and activity.
type directives struct {
	targets  map[ownership.Cliente]string
	drains   map[string]bool
	versions map[string][]string // by topic; see notify.go
	activity string              // see activity.go
}

func newDirectives() directives {
	return directives{targets: make(map[ownership.Cliente]string), drains: make(map[string]bool), versions: make(map[string][]string)}
}

// apply records a key's value, which is empty if the key was deleted. It reports whether the key is one that d holds.
func (d *directives) apply(key, value string) bool {
	if key == activityKey {
		d.activity = value
		return true
	}
	if number, ok := strings.CutPrefix(key, "moves/"); ok {
		c, err := ownership.ParseCliente(number)
		switch {
		case err != nil:
			return false
		case value == "":
			delete(d.targets, c)
		default:
			d.targets[c] = value
		}
		return true
	}
	if node, ok := strings.CutPrefix(key, "drains/"); ok {
		if value == "" {
			delete(d.drains, node)
		} else {
			d.drains[node] = true
		}
		return true
	}
	if topic, ok := strings.CutPrefix(key, "told/"); ok {
		versions := append(d.versions[topic], value)
		d.versions[topic] = versions[max(len(versions)-keptVersions, 0):]
		return true
	}
	return false
}

// Target returns the node that an operator has chosen for the account.
func (v *View) Target(c ownership.Cliente) (node string, ok bool) {
	v.mu.RLock()
	defer v.mu.RUnlock()
	node, ok = v.directives.targets[c]
	return node, ok
}

// Targets returns all accounts for which an operator has chosen a node.
func (v *View) Targets() map[ownership.Cliente]string {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return maps.Clone(v.directives.targets)
}

// Drained reports whether an operator has drained the node.
func (v *View) Drained(node string) bool {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.directives.drains[node]
}

// Drains returns the names of all drained nodes, sorted, including those that aren't running.
func (v *View) Drains() []string {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return slices.Sorted(maps.Keys(v.directives.drains))
}
