package emulator

import (
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/bench/emulator/stanza"
)

// A throttled lookup gets a result with a nested error and no users. The lookups in between succeed.
func TestLookupFaultThrottlesEveryNth(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, beto)
	w := newRawClient(t, e, ana)
	w.login(loginOptions{})
	lookUp := func() (errNode *node, rows int) {
		t.Helper()
		resp := w.query("usync", "get", el("usync",
			attrs{"sid": "1", "mode": "query", "last": "true", "index": "0", "context": "interactive"},
			el("query", nil, el("contact", nil)), el("list", nil, el("user", nil, node{Tag: "contact", Content: []byte("+" + beto)}))))
		if stanza.Text(resp, "type") != "result" {
			t.Fatal(resp)
		}
		usync, _ := stanza.Child(resp, "usync")
		list, _ := stanza.Child(usync, "list")
		result, _ := stanza.Child(usync, "result")
		contact, ok := stanza.Child(result, "contact")
		if !ok {
			t.Fatal(resp)
		}
		errNode, _ = stanza.Child(contact, "error")
		return errNode, len(list.GetChildren())
	}
	if err := e.SetFault(fault.Fault{Kind: fault.Lookup, Backoff: 7, Every: 3, Count: 2}); err != nil {
		t.Fatal(err)
	}
	for i := 1; i <= 9; i++ {
		errNode, rows := lookUp()
		if throttled := i == 3 || i == 6; throttled != (errNode != nil) || throttled != (rows == 0) {
			t.Fatalf("lookup %d: error %v, %d rows", i, errNode, rows)
		}
		if errNode != nil && (stanza.Text(errNode, "code") != "429" || stanza.Text(errNode, "backoff") != "7") {
			t.Fatal(errNode)
		}
	}
	codes := map[int]int{}
	for _, ev := range e.Events(0) {
		if ev.Kind == referee.KindLookup {
			codes[ev.Code]++
		}
	}
	if codes[0] != 7 || codes[429] != 2 || len(e.Faults()) != 0 {
		t.Fatal(codes, e.Faults())
	}
}
