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

func TestFaultA12SendBodies(t *testing.T) {
	for _, row := range []struct {
		name, body, to, text, code, message string
	}{
		{name: "as ever", body: `{"to":"5491100000001","message":"hola"}`, to: "5491100000001", text: "hola"},
		{name: "message in another case beside it", body: `{"message":"real","Message":"other","to":"5491100000001"}`, to: "5491100000001",
			text: "real"},
		{name: "to in another case beside it", body: `{"to":"5491100000001","TO":"5491100000002","message":"m"}`, to: "5491100000001", text: "m"},
		{name: "another case alone", body: `{"To":"5491100000001","message":"m"}`, code: "INVALID_REQUEST",
			message: missingFields + " - there is no field To"},
		{name: "cliente in another case", body: `{"to":"5491100000001","message":"m","Cliente_ID":52}`, to: "5491100000001", text: "m"},
		{name: "a number is its digits", body: `{"to":5491100000001,"message":"m"}`, to: "5491100000001", text: "m"},
		{name: "a number that is written as a float", body: `{"to":5491100000001.0,"message":"m"}`, to: "5491100000001", text: "m"},
		{name: "no digits: a float", body: `{"to":5491100000001.5,"message":"m"}`, code: "INVALID_REQUEST", message: notANumber},
		{name: "no digits: an exponent", body: `{"to":5.4e12,"message":"m"}`, code: "INVALID_REQUEST", message: notANumber},
		{name: "no digits: negative", body: `{"to":-5491100000001,"message":"m"}`, code: "INVALID_REQUEST", message: notANumber},
		{name: "true", body: `{"to":true,"message":"m"}`, code: "INVALID_REQUEST", message: notANumber},
		{name: "null", body: `null`, code: "INVALID_REQUEST", message: missingFields},
		{name: "longest text", body: `{"to":"5491100000001","message":"` + strings.Repeat("ñ", MaxText) + `"}`, to: "5491100000001",
			text: strings.Repeat("ñ", MaxText)},
		{name: "caption too long", body: `{"to":"5491100000001","type":"image","file":{"url":"https://a"},"caption":"` +
			strings.Repeat("ñ", MaxText+1) + `"}`, code: "TEXT_TOO_LONG", message: "A text has 65536 characters at most"},
		{name: "text too long", body: `{"to":"5491100000001","message":"` + strings.Repeat("ñ", MaxText+1) + `"}`, code: "TEXT_TOO_LONG",
			message: "A text has 65536 characters at most"},
		{name: "cliente", body: `{"to":"1234567","message":"m","cliente_id":51}`, to: "1234567", text: "m"},
		{name: "cliente as a float", body: `{"to":"1234567","message":"m","cliente_id":51.0}`, to: "1234567", text: "m"},
		{name: "cliente as a text", body: `{"to":"1234567","message":"m","cliente_id":"51"}`, to: "1234567", text: "m"},
		{name: "cliente null", body: `{"to":"1234567","message":"m","cliente_id":null}`, to: "1234567", text: "m"},
		{name: "another cliente", body: `{"to":"1234567","message":"m","cliente_id":51.5}`, code: "INVALID_REQUEST",
			message: "cliente_id does not match X-Cliente-Id"},
		{name: "a cliente that is none", body: `{"to":"1234567","message":"m","cliente_id":[51]}`, code: "INVALID_REQUEST",
			message: "cliente_id does not match X-Cliente-Id"},
		{name: "a text that is a number", body: `{"to":"1234567","message":483920}`, to: "1234567", text: "483920"},
		{name: "a text that is none", body: `{"to":"1234567","message":["m"]}`, code: "INVALID_REQUEST", message: "message must be a text"},
		{name: "another field", body: `{"to":"1234567","text":"m"}`, code: "INVALID_REQUEST",
			message: missingFields + " - there is no field text"},
	} {
		t.Run(row.name, func(t *testing.T) {
			to, text, refused := parse(row.body)
			if to != row.to || text != row.text || refused.Code != row.code || refused.Message != row.message {
				t.Errorf("got to %q, a text of %d bytes, %s %q", to, len(text), refused.Code, refused.Message)
			}
		})
	}
}

// parse reads the body of a POST /send of cliente 51.
func parse(body string) (to, text string, refused call.Failure) {
	m, refused := parseWhole(body)
	return m.To, m.Text, refused
}

func parseWhole(body string) (m account.Message, refused call.Failure) {
	q := &call.Call{Cliente: 51, Body: []byte(body)}
	in, a := decodeSend(q)
	if a.Status == 0 {
		m, a = parseSend(q, in)
	}
	if a.Status != 0 {
		if err := json.Unmarshal(a.Body, &refused); err != nil {
			panic(err)
		}
	}
	return m, refused
}

// A send waits for what passes, and not for a node that has been without its store, or WhatsApp, for a while.
func TestFaultB5SendsAreNotKeptInVain(t *testing.T) {
	for _, row := range []struct {
		name  string
		code  string
		state account.State
		old   time.Duration // for which the session has been on its way
		waits bool
		want  string
		says  int
	}{
		{"store, just now", account.CodeStoreUnavailable, account.DisconnectedRecoverable, time.Second, true, "STORE_UNAVAILABLE", 503},
		{"store, for long", account.CodeStoreUnavailable, account.DisconnectedRecoverable, time.Minute, false, "STORE_UNAVAILABLE", 503},
		{"store, an attempt is under way", account.CodeStoreFailed, account.Reconnecting, time.Minute, false, "STORE_FAILED", 503},
		{"WhatsApp, just now", account.CodeUnreachable, account.DisconnectedRecoverable, time.Second, true, "WHATSAPP_UNAVAILABLE", 503},
		{"WhatsApp, for long", account.CodeUnreachable, account.DisconnectedRecoverable, time.Minute, false, "connection refused", 503},
		{"a session that is merely slow", "", account.Reconnecting, time.Minute, true, "SESSION_NOT_READY", 409},
	} {
		t.Run(row.name, func(t *testing.T) {
			bubble.Test(t, func(t *testing.T) {
				s := newScripted(account.Snapshot{State: row.state, Since: time.Now().Add(-row.old),
					LastError: account.ErrorInfo{Code: row.code, Message: "connection refused"}})
				got := serveFor(context.Background(), "send", `{"to":"5491100000002","message":"hola"}`, s)
				if (got.took > 0) != row.waits || got.took > 15*time.Second {
					t.Errorf("answered after %v", got.took)
				}
				if got.again != "" || got.status != row.says || !strings.Contains(got.body, row.want) {
					t.Errorf("%+v", got)
				}
			})
		})
	}
}
