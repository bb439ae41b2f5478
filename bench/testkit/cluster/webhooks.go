package cluster

import (
	"context"
	"net/http"

	"session-manager/bench/testkit/receiver"
	"session-manager/node/ownership"
)

// AllowPrivate is the flag that lets nodes post webhooks to a loopback address.
const AllowPrivate = "--webhook-allow-private"

// FilesPrivate is the flag that lets nodes fetch files from a loopback address.
const FilesPrivate = "--files-allow-private"

// Webhook is the request and response body of the webhook routes.
type Webhook struct {
	ID     string   `json:"id,omitempty"`
	URL    string   `json:"url,omitempty"`
	Events []string `json:"events,omitempty"` // event names; nil means all
	From   string   `json:"from,omitempty"`   // RFC 3339 time from which past events are delivered too
	Secret string   `json:"secret,omitempty"` // returned only when it is created

	MaxAttempts int `json:"max_attempts,omitempty"` // 0 means the default

	Waiting int `json:"waiting,omitempty"` // response only: number of undelivered events
	Dead    int `json:"dead,omitempty"`    // response only: number of dead letters
}

// AddWebhook creates a webhook for an account, or for all accounts if cliente is 0.
func (c *Client) AddWebhook(ctx context.Context, cliente ownership.Cliente, w Webhook) (out Webhook, err error) {
	_, err = c.call(ctx, request{method: http.MethodPost, path: "/webhooks", cliente: cliente, body: w, into: &out})
	return out, err
}

// Webhook returns a webhook. cliente must be the value that was passed to AddWebhook.
func (c *Client) Webhook(ctx context.Context, cliente ownership.Cliente, id string) (out Webhook, err error) {
	_, err = c.call(ctx, request{method: http.MethodGet, path: "/webhooks/" + id, cliente: cliente, into: &out})
	return out, err
}

// DeleteWebhook deletes a webhook. cliente must be the value that was passed to AddWebhook.
func (c *Client) DeleteWebhook(ctx context.Context, cliente ownership.Cliente, id string) error {
	_, err := c.call(ctx, request{method: http.MethodDelete, path: "/webhooks/" + id, cliente: cliente})
	return err
}

// PauseWebhook pauses or resumes the deliveries of a webhook.
func (c *Client) PauseWebhook(ctx context.Context, cliente ownership.Cliente, id string, paused bool) error {
	_, err := c.call(ctx, request{method: http.MethodPost, path: "/webhooks/" + id + "/pause", cliente: cliente,
		body: map[string]bool{"paused": paused}})
	return err
}

// RotateSecret returns the webhook with a new secret. For a while, deliveries are also signed with the previous one.
func (c *Client) RotateSecret(ctx context.Context, cliente ownership.Cliente, id string) (out Webhook, err error) {
	_, err = c.call(ctx, request{method: http.MethodPost, path: "/webhooks/" + id + "/rotate-secret", cliente: cliente, into: &out})
	return out, err
}

// AddReceiver creates a webhook that posts to a receiver, and gives the receiver its secret.
func (c *Client) AddReceiver(ctx context.Context, cliente ownership.Cliente, w Webhook, to *receiver.Receiver) (Webhook, error) {
	w.URL = to.URL()
	created, err := c.AddWebhook(ctx, cliente, w)
	if err != nil {
		return created, err
	}
	return created, to.SetSecret(created.Secret)
}
