package smoke

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"
)

// exchange is a request, and the response that the contract requires. Account 1 is paired.
type exchange struct {
	name         string
	method, path string
	account      string // X-Cliente-Id header; omitted if empty
	noAPIKey     bool
	key          string // Idempotency-Key header
	body         string
	status       int
	want         map[string]any // required response fields; nil accepts any value
	only         func(*smoke) bool
}

// exchanges lists, in order, the contract's requirements for a cluster behind a load balancer. A single node's
// responses have their own tests.
var exchanges = []exchange{
	{name: "health", method: "GET", path: "/health", noAPIKey: true, status: 200,
		want: map[string]any{"status": "ok", "service": "session-manager"}},
	{name: "no API key", method: "GET", path: "/status", account: "1", noAPIKey: true, status: 401,
		only: func(s *smoke) bool { return s.APIKey != "" }},
	{name: "no header", method: "GET", path: "/status", status: 400, want: map[string]any{"error": true, "code": "MISSING_HEADER"}},
	{name: "bad header", method: "GET", path: "/status", account: "51abc", status: 400,
		want: map[string]any{"error": true, "code": "INVALID_HEADER"}},
	{name: "unknown path", method: "GET", path: "/nowhere", account: "1", status: 404,
		want: map[string]any{"error": true, "code": "NOT_FOUND"}},
	{name: "status", method: "GET", path: "/status", account: "1", status: 200, want: map[string]any{
		"cliente_id": 1.0, "connected": true, "state": "READY", "reconnection_attempts": nil, "max_reconnection_attempts": 3.0,
		"can_send_messages": true, "needs_qr": false, "is_recoverable": false,
		"recommended_action": "Session operational - can send messages", "qr_code_base64": nil}},
	{name: "QR code of a paired account", method: "GET", path: "/qr-code", account: "1", status: 409,
		want: map[string]any{"ok": false, "error": "QR_NOT_REQUIRED", "current_state": "READY"}},
	{name: "QR of a paired account", method: "GET", path: "/qr", account: "1", status: 409,
		want: map[string]any{"state": "READY", "can_send_messages": true}},
	{name: "front-end's status", method: "GET", path: "/api/whatsapp/1/status", status: 200,
		want: map[string]any{"ok": true, "cliente_id": 1.0, "state": "READY"}},
	{name: "hub's session", method: "GET", path: "/api/session-manager/sessions/sender_1", status: 200,
		want: map[string]any{"instance_id": "sender_1", "status": "connected"}},
	{name: "send that is not JSON", method: "POST", path: "/send", account: "1", body: "{", status: 400},
	{name: "send without a recipient", method: "POST", path: "/send", account: "1", body: `{"message":"hola"}`, status: 400,
		want: map[string]any{"code": "INVALID_REQUEST"}},
	{name: "send for another account",
		method: "POST", path: "/send", account: "1", body: `{"to":"` + friend + `","message":"hola","cliente_id":2}`,
		status: 400},
}

// checkContract checks the cluster's responses against the contract, through the load balancer.
func (s *smoke) checkContract(ctx context.Context) error {
	checked := 0
	for _, e := range exchanges {
		if e.only != nil && !e.only(s) {
			continue
		}
		if _, err := s.exchange(ctx, e); err != nil {
			return fmt.Errorf("%s: %w", e.name, err)
		}
		checked++
	}
	if err := s.checkIdempotency(ctx); err != nil {
		return err
	}
	fmt.Fprintf(s.Out, "contract: %d responses match, and sends are idempotent\n", checked)
	return nil
}

// checkIdempotency sends the same request twice with one key, and then a different body with that key. Each request may
// reach any node.
func (s *smoke) checkIdempotency(ctx context.Context) error {
	send := exchange{name: "send", method: "POST", path: "/send", account: "1", key: "smoke-contract", status: 200,
		body: `{"to":"` + friend + `","message":"smoke contract"}`, want: map[string]any{"ok": true, "message_id": nil}}
	first, err := s.exchange(ctx, send)
	if err != nil {
		return fmt.Errorf("send with an Idempotency-Key: %w", err)
	}
	retried, err := s.exchange(ctx, send)
	if err != nil {
		return fmt.Errorf("retry with the same Idempotency-Key: %w", err)
	}
	if first["message_id"] != retried["message_id"] || first["message_id"] == "" {
		return fmt.Errorf("one Idempotency-Key produced two messages: %v and %v", first["message_id"], retried["message_id"])
	}
	send.body, send.status, send.want = `{"to":"`+friend+`","message":"something else"}`, http.StatusUnprocessableEntity, nil
	if _, err := s.exchange(ctx, send); err != nil {
		return fmt.Errorf("same Idempotency-Key with a different body: %w", err)
	}
	return nil
}

// exchange sends a request, checks the response, and returns its fields.
func (s *smoke) exchange(ctx context.Context, e exchange) (map[string]any, error) {
	ctx, cancel := context.WithTimeout(ctx, 30*time.Second) // the clients' usual timeout
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, e.method, strings.TrimRight(s.URL, "/")+e.path, strings.NewReader(e.body))
	if err != nil {
		return nil, err
	}
	for header, value := range map[string]string{"X-Cliente-Id": e.account, "Idempotency-Key": e.key, "X-API-Key": s.APIKey} {
		if value != "" && (header != "X-API-Key" || !e.noAPIKey) {
			request.Header.Set(header, value)
		}
	}
	if e.body != "" {
		request.Header.Set("Content-Type", "application/json")
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	raw, err := io.ReadAll(response.Body)
	if err != nil {
		return nil, err
	}
	if response.StatusCode != e.status {
		return nil, fmt.Errorf("%s %s returned %d, want %d: %s", e.method, e.path, response.StatusCode, e.status, raw)
	}
	var fields map[string]any
	if err := json.Unmarshal(raw, &fields); err != nil {
		return nil, fmt.Errorf("%s %s: %w: %s", e.method, e.path, err, raw)
	}
	for name, want := range e.want {
		if got, ok := fields[name]; !ok || want != nil && got != want {
			return nil, fmt.Errorf("%s %s: %s is %v, want %v: %s", e.method, e.path, name, got, want, raw)
		}
	}
	return fields, nil
}
