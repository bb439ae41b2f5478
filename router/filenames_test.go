package router

import (
	"strings"
	"testing"
)

// The owner gets a part's full name, wherever the request arrives. The hash still covers only what follows the last slash.
func TestFullNameOfAPartReachesTheOwner(t *testing.T) {
	t.Parallel()
	session := newFileSession()
	second := startOwner(t, nil)
	second.fixture.session = session
	first := start(t, ownedBy(second.peer), nil)
	body, contentType := form([]byte("%PDF-1.4"), "to=5491100000002", "type=document")
	for i, name := range []string{"2026.pdf", "Factura 001/2026.pdf", "A\xf1o/2026.pdf"} {
		for j, at := range []*testNode{first, second} {
			if a := fetch(t, "POST", "http://"+at.public+"/send", strings.Replace(body, "a.bin", name, 1), cliente, contentType); a.code != 200 {
				t.Fatalf("unexpected response: %d %s", a.code, a.body)
			}
			messages := session.messages()
			if m := messages[2*i+j]; !strings.Contains(m.File.Disposition, name) || m.BodyHash != messages[0].BodyHash {
				t.Errorf("%q: %+v, hash %x", name, m.File, m.BodyHash)
			}
		}
	}
}

func TestEmptyBase64IsNamedAsTheProblem(t *testing.T) {
	t.Parallel()
	r := startOwner(t, nil)
	for _, data := range []string{"", "data:application/pdf;base64,"} {
		for _, padding := range []int{0, 100 << 10} { // a large body is streamed
			body := `{"to":"5491100000002","type":"document","file":{"data":"` + data + `"}}` + strings.Repeat(" ", padding)
			if a := fetch(t, "POST", "http://"+r.public+"/send", body, cliente); a.code != 400 || !strings.Contains(a.body, "empty") {
				t.Errorf("%q with %d spaces: %d %s", data, padding, a.code, a.body)
			}
		}
	}
}
