package endtoend_test

import (
	"encoding/json"
	"strings"
	"testing"

	"session-manager/bench/testkit/cluster"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// ask has a node carry out a request with a JSON body, checks the status of its answer, and reads the answer into out, unless that is nil.
func (w *world) ask(n *cluster.Node, method, path string, c ownership.Cliente, body any, want int, out any) string {
	w.t.Helper()
	text := []byte(nil)
	if body != nil {
		var err error
		text, err = json.Marshal(body)
		w.must(err)
	}
	status, answer, err := w.say(n, method, path, c, string(text))
	w.must(err)
	if status != want {
		w.t.Fatalf("%s %s %s: %d %s, want %d", method, path, text, status, answer, want)
	}
	if out != nil {
		w.must(json.Unmarshal([]byte(answer), out))
	}
	return answer
}

// another returns a node that does not own a cliente.
func (w *world) another(c ownership.Cliente) *cluster.Node {
	w.t.Helper()
	owner := w.owner(c)
	for _, n := range w.Nodes() {
		if n != owner {
			return n
		}
	}
	w.t.Fatal("there is one node only")
	return nil
}

// qr returns the code that a cliente shows, and waits for it.
func (w *world) qr(c ownership.Cliente) (code string) {
	w.t.Helper()
	testwait.Eventually(w.t, "a QR code", func() bool {
		var err error
		code, err = w.Client().QRCode(waitCtx(w.t), c)
		return err == nil
	})
	return code
}

type phoneBody map[string]string

// An account is linked by a code that its phone's user types in, asked for at a node that does not own it. Wrong ones are refused.
func TestPairsByPhoneCode(t *testing.T) {
	t.Parallel()
	w := begin(t, 1, cluster.Options{Nodes: 3, RefreshCodes: true})
	const c = ownership.Cliente(77)
	number := cluster.NumberOf(c)
	_, err := w.Emulator.AddPhone(waitCtx(t), number, "Eva")
	w.must(err)
	w.qr(c)
	n := w.another(c)

	tooLong := phoneBody{"phone": "549110000000101234"}
	for _, bad := range []any{phoneBody{"phone": "0111"}, phoneBody{"phone": "five"}, tooLong, phoneBody{}, []int{1}} {
		if answer := w.ask(n, "POST", "/pairing-code", c, bad, 400, nil); !strings.Contains(answer, "INVALID_PHONE") {
			t.Error(answer)
		}
	}
	var code struct {
		Code    string
		Expires string `json:"expires_at"`
	}
	w.ask(n, "POST", "/pairing-code", c, phoneBody{"phone": "+" + number}, 200, &code)
	if len(code.Code) != 9 || code.Expires == "" {
		t.Fatalf("%+v", code)
	}
	var one struct {
		State   string
		Pairing struct{ Method, Stage string }
	}
	testwait.Eventually(t, "it is shown how the account is paired", func() bool {
		w.ask(n, "GET", "/session", c, nil, 200, &one)
		return one.State == "QR_REQUIRED" && one.Pairing.Method == "code" && one.Pairing.Stage == "code"
	})
	if _, err := w.Emulator.EnterCode(waitCtx(t), number, "1111-1111"); err == nil {
		t.Error("another code was taken")
	}
	_, err = w.Emulator.EnterCode(waitCtx(t), number, code.Code)
	w.must(err)
	_, err = w.Client(w.Nodes()[0]).WaitReady(waitCtx(t), c)
	w.must(err)
	w.send(w.Client(), c, "paired by a code")
	w.arrivedOnce(c, "paired by a code")
	answer := w.ask(n, "POST", "/pairing-code", c, phoneBody{"phone": number}, 409, nil)
	if !strings.Contains(answer, "SESSION_ALREADY_CONNECTED") {
		t.Error(answer)
	}
	w.clean(0)
}

// passkeyBody is what GET /passkey and the steps of such a pairing answer with.
type passkeyBody struct {
	Stage   string
	Request json.RawMessage
	Code    *string
}

// WhatsApp asks an account for its passkey: the request and the answer go through nodes that do not own it.
func TestPairsByPasskey(t *testing.T) {
	t.Parallel()
	w := joinShared(t, cluster.Postgres, 0)
	c := newAccountID()
	number := cluster.NumberOf(c)
	ctx := testCtx(t)
	w.must(w.Emulator.AddPasskeyPhone(ctx, number, "Eva"))
	qr := w.qr(c)
	n := w.another(c)
	refused := func(path string, body any, status int, code string) {
		t.Helper()
		if answer := w.ask(n, "POST", path, c, body, status, nil); !strings.Contains(answer, code) {
			t.Errorf("%s: %s", path, answer)
		}
	}
	refused("/passkey", phoneBody{}, 409, "PASSKEY_NOT_EXPECTED")
	refused("/passkey/confirm", nil, 409, "PASSKEY_NOT_EXPECTED")
	_, err := w.Emulator.Scan(ctx, number, qr)
	w.must(err)

	var now passkeyBody
	testwait.Eventually(t, "a passkey is asked for", func() bool {
		w.ask(n, "GET", "/passkey", c, nil, 200, &now)
		return now.Stage == "challenge" && len(now.Request) > 10
	})
	for _, path := range []string{"/session", "/status", "/api/whatsapp/N/status", "/api/session-manager/sessions/sender_N"} {
		testwait.Eventually(t, path+" says that a passkey is awaited", func() bool { // /session is a moment behind
			answer := w.ask(n, "GET", path, c, nil, 200, nil)
			return strings.Contains(answer, "passkey") && !strings.Contains(answer, `"data:image`)
		})
	}
	refused("/pairing-code", phoneBody{"phone": number}, 409, "PASSKEY_REQUIRED") // it would end this pairing
	refused("/passkey", phoneBody{"id": "AQID"}, 400, "INVALID_REQUEST")
	answer, err := w.Emulator.SignPasskey(ctx, number, now.Request)
	w.must(err)
	var forged map[string]any
	w.must(json.Unmarshal(answer, &forged))
	forged["response"].(map[string]any)["signature"] = "AQIDBA"
	refused("/passkey", forged, 422, "PASSKEY_REFUSED")
	w.ask(n, "POST", "/passkey", c, answer, 200, &now)
	if now.Stage != "none" || now.Code != nil {
		t.Fatalf("%+v, and the phone shows no code", now)
	}
	w.ask(n, "POST", "/passkey/confirm", c, nil, 200, &now) // as callers of the release before do
	_, err = w.Client().WaitReady(ctx, c)
	w.must(err)
	w.send(w.Client(), c, "paired by a passkey")
	w.arrivedOnce(c, "paired by a passkey")
	w.clean(0)
}

// A pairing whose owner dies says that it has to be begun again, and can be.
func TestPairingSurvivesNoOwner(t *testing.T) {
	t.Parallel()
	w := begin(t, 0, cluster.Options{Nodes: 3})
	const c = ownership.Cliente(79)
	number := cluster.NumberOf(c)
	ctx := testCtx(t)
	w.must(w.Emulator.AddPasskeyPhone(ctx, number, "Eva"))
	qr := w.qr(c)
	_, err := w.Emulator.Scan(ctx, number, qr)
	w.must(err)
	n := w.another(c)
	var now passkeyBody
	testwait.Eventually(t, "a passkey is asked for", func() bool {
		w.ask(n, "GET", "/passkey", c, nil, 200, &now)
		return now.Stage == "challenge"
	})
	var one struct {
		Pairing   struct{ Method string }
		LastError *struct{ Code string } `json:"last_error"`
	}
	testwait.Eventually(t, "it is written down", func() bool {
		w.ask(n, "GET", "/session", c, nil, 200, &one)
		return one.Pairing.Method == "passkey"
	})
	answer, err := w.Emulator.SignPasskey(ctx, number, now.Request)
	w.must(err)
	w.owner(c).Kill()
	testwait.Eventually(t, "the next owner says that it is over", func() bool {
		status, said, err := w.say(n, "POST", "/passkey", c, string(answer))
		return err == nil && status == 410 && strings.Contains(said, "PAIRING_EXPIRED")
	})
	testwait.Eventually(t, "so does the account", func() bool {
		w.ask(n, "GET", "/session", c, nil, 200, &one)
		return one.LastError != nil && one.LastError.Code == "PAIRING_INTERRUPTED"
	})
	w.must(w.Emulator.AddPasskeyPhone(ctx, "5491144440000", "Max"))
	qr = w.qr(c)
	_, err = w.Emulator.Scan(ctx, "5491144440000", qr)
	w.must(err)
	testwait.Eventually(t, "it can be begun again", func() bool {
		w.ask(n, "GET", "/passkey", c, nil, 200, &now)
		return now.Stage == "challenge"
	})
}
