package api

import (
	"context"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/bubble"
	"session-manager/router/call"
)

func TestParseSendBody(t *testing.T) {
	for _, row := range []struct {
		name, body, to, text, code, message string
	}{
		{name: "plain text", body: `{"to":"5491100000001","message":"hola"}`, to: "5491100000001", text: "hola"},
		{name: "extra message field in another case", body: `{"message":"real","Message":"other","to":"5491100000001"}`, to: "5491100000001",
			text: "real"},
		{name: "extra to field in another case",
			body: `{"to":"5491100000001","TO":"5491100000002","message":"m"}`, to: "5491100000001", text: "m"},
		{name: "field only in another case", body: `{"To":"5491100000001","message":"m"}`, code: "INVALID_REQUEST",
			message: missingFields + "; unknown field To"},
		{name: "cliente_id in another case", body: `{"to":"5491100000001","message":"m","Cliente_ID":52}`, to: "5491100000001", text: "m"},
		{name: "to as an integer", body: `{"to":5491100000001,"message":"m"}`, to: "5491100000001", text: "m"},
		{name: "to as a whole float", body: `{"to":5491100000001.0,"message":"m"}`, to: "5491100000001", text: "m"},
		{name: "to with a fraction", body: `{"to":5491100000001.5,"message":"m"}`, code: "INVALID_REQUEST", message: invalidTo},
		{name: "to with an exponent", body: `{"to":5.4e12,"message":"m"}`, code: "INVALID_REQUEST", message: invalidTo},
		{name: "to negative", body: `{"to":-5491100000001,"message":"m"}`, code: "INVALID_REQUEST", message: invalidTo},
		{name: "true", body: `{"to":true,"message":"m"}`, code: "INVALID_REQUEST", message: invalidTo},
		{name: "null", body: `null`, code: "INVALID_REQUEST", message: missingFields},
		{name: "longest text", body: `{"to":"5491100000001","message":"` + strings.Repeat("ñ", MaxText) + `"}`, to: "5491100000001",
			text: strings.Repeat("ñ", MaxText)},
		{name: "caption too long", body: `{"to":"5491100000001","type":"image","file":{"url":"https://a"},"caption":"` +
			strings.Repeat("ñ", MaxText+1) + `"}`, code: "TEXT_TOO_LONG", message: "The text must be at most 65536 characters"},
		{name: "text too long", body: `{"to":"5491100000001","message":"` + strings.Repeat("ñ", MaxText+1) + `"}`, code: "TEXT_TOO_LONG",
			message: "The text must be at most 65536 characters"},
		{name: "cliente", body: `{"to":"1234567","message":"m","cliente_id":51}`, to: "1234567", text: "m"},
		{name: "cliente as a float", body: `{"to":"1234567","message":"m","cliente_id":51.0}`, to: "1234567", text: "m"},
		{name: "cliente as a text", body: `{"to":"1234567","message":"m","cliente_id":"51"}`, to: "1234567", text: "m"},
		{name: "cliente null", body: `{"to":"1234567","message":"m","cliente_id":null}`, to: "1234567", text: "m"},
		{name: "cliente_id mismatch", body: `{"to":"1234567","message":"m","cliente_id":51.5}`, code: "INVALID_REQUEST",
			message: "cliente_id does not match X-Cliente-Id"},
		{name: "cliente_id of the wrong type", body: `{"to":"1234567","message":"m","cliente_id":[51]}`, code: "INVALID_REQUEST",
			message: "cliente_id does not match X-Cliente-Id"},
		{name: "message as a number", body: `{"to":"1234567","message":483920}`, to: "1234567", text: "483920"},
		{name: "message of the wrong type", body: `{"to":"1234567","message":["m"]}`,
			code: "INVALID_REQUEST", message: "message must be a string"},
		{name: "unknown field", body: `{"to":"1234567","text":"m"}`, code: "INVALID_REQUEST",
			message: missingFields + "; unknown field text"},
	} {
		t.Run(row.name, func(t *testing.T) {
			to, text, rejected := parseBody(row.body)
			if to != row.to || text != row.text || rejected.Code != row.code || rejected.Message != row.message {
				t.Errorf("got to %q, a text of %d bytes, %s %q", to, len(text), rejected.Code, rejected.Message)
			}
		})
	}
}

// parseBody parses the body of a POST /send for account 51.
func parseBody(body string) (to, text string, rejected call.ErrorBody) {
	m, rejected := parseMessage(body)
	return m.To, m.Text, rejected
}

func parseMessage(body string) (m account.Message, rejected call.ErrorBody) {
	req := &call.Request{Cliente: 51, Body: []byte(body)}
	in, resp := decodeSend(req)
	if resp.Status == 0 {
		m, resp = parseSend(req, in)
	}
	if resp.Status != 0 {
		if err := json.Unmarshal(resp.Body, &rejected); err != nil {
			panic(err)
		}
	}
	return m, rejected
}

// A send waits through a brief outage, but fails immediately if the store or WhatsApp has been unreachable for a while.
func TestSendFailsFastAfterLongOutage(t *testing.T) {
	for _, row := range []struct {
		name       string
		code       string
		state      account.State
		old        time.Duration // how long the session has been connecting
		waits      bool
		want       string
		wantStatus int
	}{
		{"brief store outage", account.CodeStoreUnavailable, account.DisconnectedRecoverable, time.Second, true, "STORE_UNAVAILABLE", 503},
		{"long store outage", account.CodeStoreUnavailable, account.DisconnectedRecoverable, time.Minute, false, "STORE_UNAVAILABLE", 503},
		{"long store outage while reconnecting", account.CodeStoreFailed, account.Reconnecting, time.Minute, false, "STORE_FAILED", 503},
		{"brief WhatsApp outage", account.CodeUnreachable, account.DisconnectedRecoverable, time.Second, true, "WHATSAPP_UNAVAILABLE", 503},
		{"long WhatsApp outage", account.CodeUnreachable, account.DisconnectedRecoverable, time.Minute, false, "connection refused", 503},
		{"slow session", "", account.Reconnecting, time.Minute, true, "SESSION_NOT_READY", 409},
	} {
		t.Run(row.name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				s := newFakeSession(account.Snapshot{State: row.state, Since: time.Now().Add(-row.old),
					LastError: account.ErrorInfo{Code: row.code, Message: "connection refused"}})
				got := serveFor(context.Background(), "send", `{"to":"5491100000002","message":"hola"}`, s)
				if (got.took > 0) != row.waits || got.took > 15*time.Second {
					t.Errorf("responded after %v", got.took)
				}
				if got.notStarted != "" || got.status != row.wantStatus || !strings.Contains(got.body, row.want) {
					t.Errorf("%+v", got)
				}
			})
		})
	}
}
