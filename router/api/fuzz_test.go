package api

import (
	"encoding/json"
	"strings"
	"testing"
	"unicode/utf8"

	"session-manager/router/call"
)

// A body is either rejected with a reason, or parses to the same message as its canonical form. `go test` runs the
// seeds.
func FuzzSendBody(f *testing.F) {
	for _, body := range []string{
		`{"to":"5491100000002","message":"hola"}`, `{"to":5491100000002,"message":"hola","cliente_id":"51"}`,
		"\uFEFF" + `{"to":"1","message":"a"}`, `{"to":1e3,"message":"a"}`, `{"To":"1","MESSAGE":"a"}`, `{"to":"1","to":"2","message":"a"}`,
		`{"to":"1","message":"\ud800"}`, `{"to":null,"message":{}}`, `{"to":"1","message":"a","cliente_id":52}`, `[1]`, `null`, ``, "\xff",
		`{"to":"1234567","type":"location","latitude":1,"longitude":2}`, `{"to":"1234567","type":"contact","contacts":{"vcard":"BEGIN:VCARD"}}`,
		`{"to":"1234567","type":"poll","poll":{"name":"a","options":["b","c"],"multiple":true}}`,
		`{"to":"1234567","message":"a","reply_to":{"id":"3EB0"},"mentions":"all","typing_ms":1,"expires_in_seconds":0}`,
	} {
		f.Add([]byte(body))
	}
	f.Fuzz(func(t *testing.T, body []byte) {
		m, rejected := parseMessage(string(body))
		to, text := m.To, m.Text
		if rejected != (call.ErrorBody{}) {
			if rejected.Code == "" || rejected.Message == "" {
				t.Errorf("%q is rejected without a reason", body)
			}
			return
		}
		if m.Location != nil || m.Contacts != nil || m.Poll != nil {
			return
		}
		if strings.TrimSpace(to) == "" || text == "" || !utf8.ValidString(text) || utf8.RuneCountInString(text) > MaxText {
			t.Errorf("%q was accepted as %q to %q", body, text, to)
		}
		plain, err := json.Marshal(map[string]any{"to": to, "message": text, "cliente_id": 51})
		if err != nil {
			t.Fatal(err)
		}
		if to2, text2, rejected := parseBody(string(plain)); rejected != (call.ErrorBody{}) || to2 != to || text2 != text {
			t.Errorf("%q parses as %q to %q, but its canonical form as %q to %q: %v", body, text, to, text2, to2, rejected)
		}
	})
}
