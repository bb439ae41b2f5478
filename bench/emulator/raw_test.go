package emulator

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/server"
	"session-manager/bench/emulator/stanza"
	"session-manager/node/lib/testwait"
)

// call sends a request to the control API and returns the response's status and body.
func call(t *testing.T, e *Emulator, method, path, body string) (int, string) {
	t.Helper()
	req, err := http.NewRequestWithContext(t.Context(), method, "http://"+e.Addr()+path, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	transport := &http.Transport{DisableKeepAlives: true}
	resp, err := (&http.Client{Transport: transport}).Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	out, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(out)
}

// A raw stanza keeps its JIDs, strings, numbers and bytes.
func TestRawStanzaIsSentUnmodified(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	c := pair(t, e, ana)
	status, resp := call(t, e, "POST", "/stanza", `{"number":"`+ana+`","node":{"tag":"stream:error",
		"attrs":{"code":"599","n":7,"yes":true,"from":"jid:s.whatsapp.net"},
		"content":[{"tag":"a","content":"text"},{"tag":"b","content":{"base64":"AAEC"}},{"tag":"c"}]}}`)
	if status != 200 || strings.TrimSpace(resp) != `{"sent":1,"queued":0}` {
		t.Fatal(status, resp)
	}
	got := await[*events.StreamError](c, nil).Raw
	c.clearEvents() // the emulator doesn't close the socket after a raw stream error
	if got.Tag != "stream:error" || stanza.Text(got, "n") != "7" || stanza.Text(got, "yes") != "true" ||
		stanza.JID(got, "from").Server != "s.whatsapp.net" {
		t.Fatalf("%v", got)
	}
	if string(stanza.ChildBytes(got, "a")) != "text" || string(stanza.ChildBytes(got, "b")) != "\x00\x01\x02" || len(got.GetChildren()) != 3 {
		t.Fatalf("%v", got)
	}
}

func TestQueuedRawStanzaRepeatsUntilAcknowledged(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	c := pair(t, e, ana)
	queue := func(node string) server.StanzaSent {
		t.Helper()
		var in server.RawStanza
		if err := json.Unmarshal([]byte(`{"number":"`+ana+`","queue":true,"node":`+node+`}`), &in); err != nil {
			t.Fatal(err)
		}
		sent, err := e.SendStanza(in)
		if err != nil {
			t.Fatal(err)
		}
		return sent
	}
	queued := func() int { return e.Devices()[0].Queued }
	// whatsmeow acknowledges any notification.
	queue(`{"tag":"notification","attrs":{"id":"N1","from":"jid:s.whatsapp.net","type":"novelty","t":1}}`)
	testwait.Eventually(t, "the ack", func() bool { return queued() == 0 })
	c.Disconnect()
	testwait.Eventually(t, "the socket to close", func() bool { return e.Stats().Connected == 0 })
	if sent := queue(`{"tag":"ib","content":[{"tag":"offline","attrs":{"count":"4711"}}]}`); sent.Sent != 0 || sent.Queued != 1 {
		t.Fatalf("%+v", sent)
	}
	match := func(o *events.OfflineSyncCompleted) bool { return o.Count == 4711 }
	for range 2 {
		x := reopened(t, e, c)
		x.connect()
		await(x, match)
		x.Disconnect()
		testwait.Eventually(t, "the socket to close", func() bool { return e.Stats().Connected == 0 })
	}
	if n, err := e.DropStanzas(ana); n != 1 || err != nil || queued() != 0 {
		t.Fatal(n, err, queued())
	}
}

func TestInvalidRawStanzasAreRejected(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	for body, want := range map[string]int{
		`{"number":"` + ana + `"}`:                                                         400,
		`{"node":{"tag":"a"}}`:                                                             400,
		`{"number":"` + beto + `","node":{"tag":"a"}}`:                                     404,
		`{"number":"` + ana + `","device":"x","node":{"tag":"a"}}`:                         404,
		`{"number":"` + ana + `","node":{"tag":"a"}}`:                                      409,
		`{"number":"` + ana + `","queue":true,"node":{"tag":"a"}}`:                         409,
		`{"number":"` + ana + `","node":{"tag":"a","attrs":{"x":1.5}}}`:                    400,
		`{"number":"` + ana + `","node":{"tag":"a","attrs":{"x":null}}}`:                   400,
		`{"number":"` + ana + `","node":{"tag":"a","attrs":{"x":"jid:"}}}`:                 400,
		`{"number":"` + ana + `","node":{"tag":"a","attrs":{"x":"jid:1:x@lid"}}}`:          400,
		`{"number":"` + ana + `","node":{"tag":"a","contnet":"x"}}`:                        400,
		`{"number":"` + ana + `","node":{"tag":"a","content":7}}`:                          400,
		`{"number":"` + ana + `","node":{"tag":"a","content":{}}}`:                         400,
		`{"number":"` + ana + `","node":{"tag":"a","content":{"base64":"!"}}}`:             400,
		`{"number":"` + ana + `","node":{"tag":"a","content":[{"tag":"b"},{"attrs":{}}]}}`: 400,
		`{"number":"` + ana + `","node":"a"}`:                                              400,
	} {
		if status, resp := call(t, e, "POST", "/stanza", body); status != want || !strings.Contains(resp, `"error"`) {
			t.Errorf("%s: %d %s, want %d", body, status, resp, want)
		}
	}
	if _, err := e.DropStanzas(beto); !errors.Is(err, server.ErrNotFound) {
		t.Error(err)
	}
}

func TestMaxLoginsWithinTenSeconds(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	pair(t, e, beto)
	c := pair(t, e, ana)
	c.Disconnect()
	reopened(t, e, c).connect()
	testwait.Eventually(t, "two logins", func() bool { return e.Stats().MaxLogins10s == 2 })
}
