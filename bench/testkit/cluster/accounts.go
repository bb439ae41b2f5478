package cluster

import (
	"context"
	"encoding/json"
	"net/http"

	"session-manager/node/ownership"
)

// Account is the response to GET /session.
type Account struct {
	State     string
	Desired   string
	Phone     *string
	LastError *struct{ Code, Message string } `json:"last_error"`
}

// Account returns an account without starting its session. If the account doesn't exist, the error is an APIError with
// status 404.
func (c *Client) Account(ctx context.Context, cliente ownership.Cliente) (out Account, err error) {
	_, err = c.call(ctx, request{method: http.MethodGet, path: "/session", cliente: cliente, into: &out})
	return out, err
}

// Command sends a request that has no body, such as POST /session/stop.
func (c *Client) Command(ctx context.Context, method, path string, cliente ownership.Cliente) error {
	_, err := c.call(ctx, request{method: method, path: path, cliente: cliente})
	return err
}

// CreateKey creates an API key that every node accepts.
func (c *Client) CreateKey(ctx context.Context, name, clientes, scopes string) (string, error) {
	var out struct{ Key string }
	body := map[string]string{"name": name, "clientes": clientes, "scopes": scopes}
	_, err := c.call(ctx, request{method: http.MethodPost, path: "/keys", body: body, into: &out})
	return out.Key, err
}

// PairingCode requests a code for the user to type into the phone.
func (c *Client) PairingCode(ctx context.Context, cliente ownership.Cliente, number string) (string, error) {
	var out struct{ Code string }
	body := map[string]string{"phone": number}
	_, err := c.call(ctx, request{method: http.MethodPost, path: "/pairing-code", cliente: cliente, body: body, into: &out})
	return out.Code, err
}

// Passkey is the state of a pairing in which WhatsApp asks for a passkey.
type Passkey struct {
	Stage   string          // none, challenge or confirm
	Request json.RawMessage // the challenge to sign
	Code    *string         // the code that the phone must show
}

// Passkey returns the state of a passkey pairing.
func (c *Client) Passkey(ctx context.Context, cliente ownership.Cliente) (out Passkey, err error) {
	_, err = c.call(ctx, request{method: http.MethodGet, path: "/passkey", cliente: cliente, into: &out})
	return out, err
}

// SubmitPasskey posts the signed credential.
func (c *Client) SubmitPasskey(ctx context.Context, cliente ownership.Cliente, credential json.RawMessage) (out Passkey, err error) {
	_, err = c.call(ctx, request{method: http.MethodPost, path: "/passkey", cliente: cliente, body: credential, into: &out})
	return out, err
}
