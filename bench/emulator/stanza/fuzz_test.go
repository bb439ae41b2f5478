package stanza

import (
	"encoding/json"
	"testing"

	waBinary "go.mau.fi/whatsmeow/binary"
)

// Every accepted Raw must survive encoding and decoding.
func FuzzRaw(f *testing.F) {
	for _, raw := range []string{
		`{"tag":"a"}`, `{"tag":"0"}`,
		`{"tag":"iq","attrs":{"id":"1","n":7,"yes":true,"to":"jid:s.whatsapp.net","from":"jid:5491100000001:2@lid"}}`,
		`{"tag":"a","content":[{"tag":"b","content":"text"},{"tag":"c","content":{"base64":"AAEC"}},{"tag":"d"}]}`,
		`{"tag":"a","attrs":{"x":1.5}}`, `{"tag":"a","attrs":{"x":"jid:"}}`, `{"tag":"a","attrs":{"x":"jid:1:x@lid"}}`,
		`{"tag":"a","content":{}}`, `{"tag":"a","contnet":7}`, `{"attrs":{}}`, `[]`, `null`,
	} {
		f.Add([]byte(raw))
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		var r Raw
		if json.Unmarshal(raw, &r) != nil {
			return
		}
		n, err := r.Node()
		if err != nil {
			return
		}
		if !Encodable(&n) {
			t.Fatalf("accepted an unencodable node: %v", n)
		}
		sent, err := waBinary.Marshal(n)
		if err != nil {
			t.Fatal(err)
		}
		if _, err = waBinary.Unmarshal(sent[1:]); err != nil {
			t.Fatalf("decoding %v: %v", n, err)
		}
	})
}
