package cloud

import (
	"encoding/json"
	"strings"
	"testing"

	"session-manager/router/call"
)

// Every body becomes either a native request with valid JSON or a Cloud API error.
func FuzzMessages(f *testing.F) {
	for _, body := range []string{
		`{"to":"1","text":{"body":"a"}}`, `{"to":1,"type":"location","location":{"latitude":"1e999","longitude":"-0x1p-2"}}`,
		`{"to":"1","type":"contacts","contacts":"[{\"name\":{\"first_name\":\"a\\r\\nEND:VCARD\"},` +
			`\"phones\":[{\"type\":\"A;B:\",\"phone\":\"+\"}]}]"}`,
		`{"to":"1","type":"interactive","interactive":{"type":"list","action":"{\"sections\":[{\"rows\":[{\"id\":1,\"title\":2}]}]}"}}`,
		`{"to":"1","type":"template","template":{"name":"text","components":[{"type":"BODY","parameters":[{"text":"a"}]}]}}`,
		`{"status":"read","message_id":"wamid.?"}`, `{"to":"1","type":"audio","audio":{"id":"51900000000000000007"},"context":[]}`,
	} {
		f.Add(body)
	}
	f.Fuzz(func(t *testing.T, body string) {
		n := fakeAPI{responses: map[string][]call.Response{"POST /send": {sentTo("A", chat, ana, "")}}}
		resp := n.handler().Messages(t.Context(), &call.Request{Cliente: 51, Body: []byte(body)})
		for _, requested := range n.calls {
			if _, text, _ := strings.Cut(requested, " {"); !json.Valid([]byte("{" + text)) {
				t.Errorf("%q becomes %q", body, requested)
			}
		}
		if resp.Status >= 400 && codeOf(resp) == 0 || resp.Status == 200 && len(n.calls) == 0 {
			t.Errorf("%q: %d %s after %q", body, resp.Status, resp.Body, n.calls)
		}
	})
}
