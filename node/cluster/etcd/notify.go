package etcd

import (
	"context"
	"slices"
)

// Nodes notify each other of changes in the store through the keys told/<topic>. The value is a version, which this
// package doesn't interpret.

// keptVersions is how many versions of a topic a view remembers.
const keptVersions = 64

// Notify signals a change of topic to all nodes. Use a new version each time.
func (c *Client) Notify(ctx context.Context, topic, version string) error {
	return c.putDirective(ctx, "told/"+topic, version)
}

// NotifiedVersions returns the latest versions of the topic, oldest first and without gaps. After the view has read all keys
// again, the list starts with the version that it found.
func (v *View) NotifiedVersions(topic string) []string {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return slices.Clone(v.directives.versions[topic])
}
