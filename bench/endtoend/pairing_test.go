package endtoend_test

import (
	"encoding/json"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// waitQR waits for an account's QR code and returns it.
func (f *fixture) waitQR(c ownership.Cliente) (code string) {
	f.t.Helper()
	testwait.Eventually(f.t, "a QR code", func() bool {
		var err error
		code, err = f.Client().QRCode(waitCtx(f.t), c)
		return err == nil
	})
	return code
}

type phoneBody map[string]string

// An account is linked by a pairing code that is requested at a node that doesn't own it. Invalid numbers and a wrong
// code are rejected.
func TestPairsByPhoneCode(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 1, cluster.Options{Nodes: 3, RefreshCodes: true})
	const c = ownership.Cliente(77)
	number := cluster.NumberOf(c)
	_, err := f.Emulator.AddPhone(waitCtx(t), number, "Eva")
	f.must(err)
	f.waitQR(c)
	n := f.nonOwner(c)

	tooLong := phoneBody{"phone": "549110000000101234"}
	for _, bad := range []any{phoneBody{"phone": "0111"}, phoneBody{"phone": "five"}, tooLong, phoneBody{}, []int{1}} {
		if response := f.mustDo(n, "POST", "/pairing-code", c, bad, 400, nil); !strings.Contains(response, "INVALID_PHONE") {
			t.Error(response)
		}
	}
	var code struct {
		Code    string
		Expires string `json:"expires_at"`
	}
	f.mustDo(n, "POST", "/pairing-code", c, phoneBody{"phone": "+" + number}, 200, &code)
	if len(code.Code) != 9 || code.Expires == "" {
		t.Fatalf("got %+v, want a code of 9 characters and its expiry", code)
	}
	var account struct {
		State   string
		Pairing struct{ Method, Stage string }
	}
	testwait.Eventually(t, "the account to show the pairing method", func() bool {
		f.mustDo(n, "GET", "/session", c, nil, 200, &account)
		return account.State == "QR_REQUIRED" && account.Pairing.Method == "code" && account.Pairing.Stage == "code"
	})
	if _, err := f.Emulator.EnterCode(waitCtx(t), number, "1111-1111"); err == nil {
		t.Error("a wrong code was accepted")
	}
	_, err = f.Emulator.EnterCode(waitCtx(t), number, code.Code)
	f.must(err)
	_, err = f.Client(f.Nodes()[0]).WaitReady(waitCtx(t), c)
	f.must(err)
	f.send(f.Client(), c, "paired by a code")
	f.waitShownOnce(c, "paired by a code")
	response := f.mustDo(n, "POST", "/pairing-code", c, phoneBody{"phone": number}, 409, nil)
	if !strings.Contains(response, "SESSION_ALREADY_CONNECTED") {
		t.Error(response)
	}
	f.wantNoViolations(0)
}

// passkeyBody is the response of the passkey routes.
type passkeyBody struct {
	Stage   string
	Request json.RawMessage
	Code    *string
}

// WhatsApp asks for a passkey. The challenge and the signed credential pass through a node that doesn't own the
// account.
func TestPairsByPasskey(t *testing.T) {
	t.Parallel()
	f := joinShared(t, cluster.Postgres, 0)
	c := newAccountID()
	number := cluster.NumberOf(c)
	ctx := testCtx(t)
	f.must(f.Emulator.AddPasskeyPhone(ctx, number, "Eva"))
	qr := f.waitQR(c)
	n := f.nonOwner(c)
	wantError := func(path string, body any, status int, code string) {
		t.Helper()
		if response := f.mustDo(n, "POST", path, c, body, status, nil); !strings.Contains(response, code) {
			t.Errorf("%s: %s", path, response)
		}
	}
	wantError("/passkey", phoneBody{}, 409, "PASSKEY_NOT_EXPECTED")
	wantError("/passkey/confirm", nil, 409, "PASSKEY_NOT_EXPECTED")
	_, err := f.Emulator.Scan(ctx, number, qr)
	f.must(err)

	var passkey passkeyBody
	testwait.Eventually(t, "the passkey challenge", func() bool {
		f.mustDo(n, "GET", "/passkey", c, nil, 200, &passkey)
		return passkey.Stage == "challenge" && len(passkey.Request) > 10
	})
	for _, path := range []string{"/session", "/status", "/api/whatsapp/N/status", "/api/session-manager/sessions/sender_N"} {
		testwait.Eventually(t, path+" to show that a passkey is required", func() bool { // /session is updated asynchronously
			response := f.mustDo(n, "GET", path, c, nil, 200, nil)
			return strings.Contains(response, "passkey") && !strings.Contains(response, `"data:image`)
		})
	}
	wantError("/pairing-code", phoneBody{"phone": number}, 409, "PASSKEY_REQUIRED") // a pairing code would abort this pairing
	wantError("/passkey", phoneBody{"id": "AQID"}, 400, "INVALID_REQUEST")
	response, err := f.Emulator.SignPasskey(ctx, number, passkey.Request)
	f.must(err)
	var forged map[string]any
	f.must(json.Unmarshal(response, &forged))
	forged["response"].(map[string]any)["signature"] = "AQIDBA"
	wantError("/passkey", forged, 422, "PASSKEY_REFUSED")
	f.mustDo(n, "POST", "/passkey", c, response, 200, &passkey)
	if passkey.Stage != "none" || passkey.Code != nil {
		t.Fatalf("got %+v, want stage none and no code", passkey)
	}
	f.mustDo(n, "POST", "/passkey/confirm", c, nil, 200, &passkey) // older callers still confirm
	_, err = f.Client().WaitReady(ctx, c)
	f.must(err)
	f.send(f.Client(), c, "paired by a passkey")
	f.waitShownOnce(c, "paired by a passkey")
	f.wantNoViolations(0)
}

// If the owner dies during a pairing, the API reports that the pairing has expired, and a new one can be started.
func TestPairingExpiresWhenOwnerDies(t *testing.T) {
	t.Parallel()
	f := startCluster(t, 0, cluster.Options{Nodes: 3})
	const c = ownership.Cliente(79)
	number := cluster.NumberOf(c)
	ctx := testCtx(t)
	f.must(f.Emulator.AddPasskeyPhone(ctx, number, "Eva"))
	qr := f.waitQR(c)
	_, err := f.Emulator.Scan(ctx, number, qr)
	f.must(err)
	n := f.nonOwner(c)
	var passkey passkeyBody
	testwait.Eventually(t, "the passkey challenge", func() bool {
		f.mustDo(n, "GET", "/passkey", c, nil, 200, &passkey)
		return passkey.Stage == "challenge"
	})
	var account struct {
		Pairing   struct{ Method string }
		LastError *struct{ Code string } `json:"last_error"`
	}
	testwait.Eventually(t, "the pairing method to be stored", func() bool {
		f.mustDo(n, "GET", "/session", c, nil, 200, &account)
		return account.Pairing.Method == "passkey"
	})
	response, err := f.Emulator.SignPasskey(ctx, number, passkey.Request)
	f.must(err)
	f.owner(c).Kill()
	testwait.Eventually(t, "the next owner to report PAIRING_EXPIRED", func() bool {
		status, body, err := f.doBody(n, "POST", "/passkey", c, string(response))
		return err == nil && status == 410 && strings.Contains(body, "PAIRING_EXPIRED")
	})
	testwait.Eventually(t, "the account to report PAIRING_INTERRUPTED", func() bool {
		f.mustDo(n, "GET", "/session", c, nil, 200, &account)
		return account.LastError != nil && account.LastError.Code == "PAIRING_INTERRUPTED"
	})
	f.must(f.Emulator.AddPasskeyPhone(ctx, "5491144440000", "Max"))
	qr = f.waitQR(c)
	_, err = f.Emulator.Scan(ctx, "5491144440000", qr)
	f.must(err)
	testwait.Eventually(t, "the challenge of the new pairing", func() bool {
		f.mustDo(n, "GET", "/passkey", c, nil, 200, &passkey)
		return passkey.Stage == "challenge"
	})
}
