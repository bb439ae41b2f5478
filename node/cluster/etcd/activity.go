package etcd

import "context"

const activityKey = "activity"

// PutActivity replaces the list of the cluster's recent changes, which package activity encodes.
func (c *Client) PutActivity(ctx context.Context, list string) error {
	return c.putDirective(ctx, activityKey, list)
}

// Activity returns the list that a node last passed to PutActivity, or "".
func (v *View) Activity() string {
	v.mu.RLock()
	defer v.mu.RUnlock()
	return v.directives.activity
}
