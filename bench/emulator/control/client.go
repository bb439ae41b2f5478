package control

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/server"
)

// Client drives an emulator in another process through its control API. Its methods mirror those of server.Server,
// phone.Phones and referee.Referee. It is safe for concurrent use.
type Client struct {
	base string
	http *http.Client
}

// Dial returns a client for the emulator at baseURL, such as http://127.0.0.1:4000. It connects on first use.
func Dial(baseURL string) *Client {
	return &Client{base: strings.TrimRight(baseURL, "/"), http: &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 16}}}
}

// Close closes idle connections.
func (c *Client) Close() { c.http.CloseIdleConnections() }

// ControlError is a response with a status other than 2xx.
type ControlError struct {
	Call   string
	Status int
	Text   string
}

func (e *ControlError) Error() string {
	return fmt.Sprintf("emulator: %s: %d: %s", e.Call, e.Status, e.Text)
}

// Is maps the status to the server's sentinel errors for errors.Is.
func (e *ControlError) Is(target error) bool {
	switch target {
	case server.ErrBadInput:
		return e.Status == http.StatusBadRequest
	case server.ErrNotFound:
		return e.Status == http.StatusNotFound
	case server.ErrConflict:
		return e.Status == http.StatusConflict
	case server.ErrPairing:
		return e.Status == http.StatusBadGateway
	}
	return false
}

// About returns the websocket's URL and the root key.
func (c *Client) About(ctx context.Context) (out About, err error) {
	err = c.call(ctx, http.MethodGet, "/", nil, &out)
	return out, err
}

// AddPhone registers a phone and returns its JID. forms are alternative national forms of its number.
func (c *Client) AddPhone(ctx context.Context, number, name string, forms ...string) (string, error) {
	var out struct{ JID string }
	err := c.call(ctx, http.MethodPost, "/phones", map[string]any{"number": number, "name": name, "forms": forms}, &out)
	return out.JID, err
}

// Scan scans a QR code, given as text or as the data URL of a PNG, and returns the new device's JID.
func (c *Client) Scan(ctx context.Context, number, code string) (string, error) {
	var out struct{ Device string }
	err := c.call(ctx, http.MethodPost, phonePath(number, "scan"), map[string]string{"qr": code}, &out)
	return out.Device, err
}

// Link links devices without pairing, for load tests that need thousands.
func (c *Client) Link(ctx context.Context, devices []server.LinkRequest) ([]server.LinkResult, error) {
	var out struct{ Devices []server.LinkResult }
	err := c.call(ctx, http.MethodPost, "/devices", map[string]any{"devices": devices}, &out)
	return out.Devices, err
}

// Unlink removes a linked device from a phone.
func (c *Client) Unlink(ctx context.Context, number, device string) error {
	return c.call(ctx, http.MethodPost, phonePath(number, "unlink"), map[string]string{"device": device}, nil)
}

// SendMessage sends a text from a phone and returns the message's ID.
func (c *Client) SendMessage(ctx context.Context, number, to, text string) (string, error) {
	var out struct{ ID string }
	err := c.call(ctx, http.MethodPost, phonePath(number, "messages"), map[string]string{"to": to, "text": text}, &out)
	return out.ID, err
}

// RegisterAgain gives a number to a new account, and returns its LID. If keep is set, the former LID still receives messages.
func (c *Client) RegisterAgain(ctx context.Context, number string, keep bool) (string, error) {
	var out struct{ LID string }
	err := c.call(ctx, http.MethodPost, phonePath(number, "register"), map[string]bool{"keep": keep}, &out)
	return out.LID, err
}

// Reinstall reinstalls the app on a phone. If notify is set, its contacts are notified of the new identity key.
func (c *Client) Reinstall(ctx context.Context, number string, notify bool) error {
	return c.call(ctx, http.MethodPost, phonePath(number, "reinstall"), map[string]bool{"tell": notify}, nil)
}

// ForgetSessions deletes a phone's Signal sessions.
func (c *Client) ForgetSessions(ctx context.Context, number string) error {
	return c.call(ctx, http.MethodPost, phonePath(number, "forget"), nil, nil)
}

// Inbox returns the messages that a phone has received.
func (c *Client) Inbox(ctx context.Context, number string) (out []phone.Message, err error) {
	err = c.call(ctx, http.MethodGet, phonePath(number, "inbox"), nil, &out)
	return out, err
}

// Sent returns the messages that a phone's linked devices have sent.
func (c *Client) Sent(ctx context.Context, number string) (out []phone.SentCopy, err error) {
	err = c.call(ctx, http.MethodGet, phonePath(number, "sent"), nil, &out)
	return out, err
}

// MediaCA returns the PEM certificate that TLS clients of the media hosts must trust.
func (c *Client) MediaCA(ctx context.Context) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, c.base+"/media-ca", nil)
	if err != nil {
		return nil, err
	}
	resp, err := c.http.Do(req)
	if err != nil {
		return nil, fmt.Errorf("emulator: %w", err)
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return nil, &ControlError{Call: "GET /media-ca", Status: resp.StatusCode}
	}
	return io.ReadAll(io.LimitReader(resp.Body, maxBody))
}

// Devices returns all linked devices.
func (c *Client) Devices(ctx context.Context) (out []server.DeviceInfo, err error) {
	err = c.call(ctx, http.MethodGet, "/devices", nil, &out)
	return out, err
}

// Events returns the events numbered above since.
func (c *Client) Events(ctx context.Context, since int64) (out []referee.Event, err error) {
	err = c.call(ctx, http.MethodGet, "/events?since="+strconv.FormatInt(since, 10), nil, &out)
	return out, err
}

// Stats returns the referee's counters.
func (c *Client) Stats(ctx context.Context) (out referee.Stats, err error) {
	err = c.call(ctx, http.MethodGet, "/stats", nil, &out)
	return out, err
}

// SendStanza sends a raw stanza to an account's devices.
func (c *Client) SendStanza(ctx context.Context, raw server.RawStanza) (out server.StanzaSent, err error) {
	err = c.call(ctx, http.MethodPost, "/stanza", raw, &out)
	return out, err
}

// SetFault injects a fault.
func (c *Client) SetFault(ctx context.Context, f fault.Fault) error {
	return c.call(ctx, http.MethodPost, "/faults", f, nil)
}

// SetVersions sets the current version and the oldest linkable one.
func (c *Client) SetVersions(ctx context.Context, v server.Versions) error {
	return c.call(ctx, http.MethodPost, "/versions", v, nil)
}

// ClearFaults removes all faults.
func (c *Client) ClearFaults(ctx context.Context) error {
	return c.call(ctx, http.MethodDelete, "/faults", nil, nil)
}

func phonePath(number, action string) string {
	return "/phones/" + url.PathEscape(number) + "/" + action
}

func (c *Client) call(ctx context.Context, method, path string, in, out any) error {
	var body io.Reader
	if in != nil {
		raw, err := json.Marshal(in)
		if err != nil {
			return err
		}
		body = bytes.NewReader(raw)
	}
	req, err := http.NewRequestWithContext(ctx, method, c.base+path, body)
	if err != nil {
		return err
	}
	if in != nil {
		req.Header.Set("Content-Type", "application/json")
	}
	resp, err := c.http.Do(req)
	if err != nil {
		return fmt.Errorf("emulator: %w", err)
	}
	defer resp.Body.Close()
	if resp.StatusCode/100 != 2 {
		var errBody struct{ Error string }
		_ = json.NewDecoder(io.LimitReader(resp.Body, maxBody)).Decode(&errBody)
		return &ControlError{Call: method + " " + path, Status: resp.StatusCode, Text: errBody.Error}
	}
	if out == nil {
		_, err = io.Copy(io.Discard, resp.Body)
		return err
	}
	return json.NewDecoder(resp.Body).Decode(out)
}
