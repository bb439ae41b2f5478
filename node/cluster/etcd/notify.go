package etcd

import "context"

// Nodes notify each other of changes in the store through the keys told/<topic>. The value is an opaque version: only
// the fact that it has changed matters.

// Notify signals a change of topic to all nodes. Use a new version each time.
func (c *Client) Notify(ctx context.Context, topic, version string) error {
	return c.putDirective(ctx, "told/"+topic, version)
}

// NotifiedVersion returns the version last passed to Notify for the topic, or "" if there is none.
func (v *View) NotifiedVersion(topic string) string {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.directives.versions[topic]
}
