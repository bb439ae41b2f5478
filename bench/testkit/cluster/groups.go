package cluster

import (
	"context"
	"net/http"

	"session-manager/node/ownership"
)

// Group is the response to POST /groups.
type Group struct {
	ID string `json:"id"` // JID
	Served
}

// CreateGroup creates a group with the given participants. key is the optional Idempotency-Key.
func (c *Client) CreateGroup(ctx context.Context, cliente ownership.Cliente, subject, key string, people ...string) (out Group, err error) {
	body := map[string]any{"subject": subject, "participants": people}
	out.Served, err = c.call(ctx, request{method: http.MethodPost, path: "/groups", cliente: cliente, body: body, key: key, into: &out})
	return out, err
}
