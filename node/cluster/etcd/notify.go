package etcd

import "context"

// What nodes tell one another has a key of its own, told/<what>: its value means nothing but that something has changed since
// another one stood there. What has changed is in the store.

// Tell says to all nodes that something has changed. mark is another one each time.
func (c *Client) Tell(ctx context.Context, what, mark string) error {
	return c.order(ctx, "told/"+what, mark)
}

// Told returns the mark that was told last, "" where nobody has told anything.
func (v *View) Told(what string) string {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.orders.told[what]
}
