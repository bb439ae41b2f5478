package emulator

import (
	"strings"
	"testing"

	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/referee"
	"session-manager/node/lib/testwait"
)

// A rejected message is acknowledged with the error code and isn't delivered.
func TestNackFaultRejectsMessages(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	sendTo(t, c, beto, "antes")
	if status, resp := call(t, e, "POST", "/faults", `{"kind":"nack","number":"`+ana+`","code":"463","count":2}`); status != 200 {
		t.Fatal(status, resp)
	}
	for range 2 {
		_, err := c.SendMessage(t.Context(), userJID(beto), textMessage("no"))
		if err == nil || !strings.Contains(err.Error(), "463") {
			t.Fatal(err)
		}
	}
	if len(e.Faults()) != 0 {
		t.Fatal("the fault is still active after two uses")
	}
	sendTo(t, c, beto, "después")
	inbox := inboxOf(t, e, beto, 2)
	if inbox[1].Text != "después" {
		t.Fatalf("%+v", inbox)
	}
	if s := e.Stats(); s.Messages != 2 || s.RatchetForks != 0 {
		t.Fatalf("%+v", s)
	}
}

func TestDupAckFaultRepeatsAcks(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	setFault(t, e, fault.Fault{Kind: fault.DupAck, Number: ana})
	for range 3 {
		sendTo(t, c, beto, "hola")
	}
	inboxOf(t, e, beto, 3)
	duplicates := 0
	for _, ev := range e.Events(0) {
		if ev.Kind == referee.KindDupAck {
			duplicates++
		}
	}
	if duplicates != 3 {
		t.Fatalf("got %d duplicate acks, want 3", duplicates)
	}
}

// A stream error has a code or a tag, and closes the socket unless "close" is false.
func TestStreamErrorFault(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	c := pair(t, e, ana)
	inject := func(body string) {
		t.Helper()
		if status, resp := call(t, e, "POST", "/faults", body); status != 200 {
			t.Fatal(status, resp)
		}
	}
	inject(`{"kind":"stream_error","number":"` + ana + `","code":599,"close":false}`)
	if got := await[*events.StreamError](c, nil); got.Code != "599" {
		t.Fatalf("%+v", got)
	}
	if e.Stats().Connected != 1 {
		t.Fatal("the socket was closed despite close=false")
	}
	if len(e.Faults()) != 0 {
		t.Fatal("a one-time stream error is still active")
	}
	c.clearEvents()
	inject(`{"kind":"stream_error","number":"*","code":"503"}`)
	await[*events.Disconnected](c, nil)
	await[*events.Connected](c, nil) // reconnects automatically

	inject(`{"kind":"stream_error","number":"` + ana + `","tag":"conflict"}`)
	await[*events.StreamReplaced](c, nil)
	if s := e.Stats(); s.Overlaps+s.Conflicts != 0 {
		t.Fatalf("%+v", s)
	}
}

// A stream error at login repeats for each login until the fault is used up.
func TestStreamErrorFaultAtLogin(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana)
	c := pair(t, e, ana)
	c.Disconnect()
	for _, at := range []string{fault.AtLogin, fault.AtActive} {
		setFault(t, e, fault.Fault{Kind: fault.StreamError, Number: ana, Code: 598, At: at, Count: 2})
		for range 2 {
			x := reopened(t, e, c)
			x.EnableAutoReconnect = false
			x.connect()
			await(x, func(s *events.StreamError) bool { return s.Code == "598" })
			await[*events.Disconnected](x, nil)
		}
		if len(e.Faults()) != 0 {
			t.Fatal(at, "the fault is still active after two uses")
		}
	}
	x := reopened(t, e, c)
	x.connect()
	await[*events.Connected](x, nil)
	if s := e.Stats(); s.Overlaps+s.Conflicts != 0 || s.MaxLogins10s < 2 {
		t.Fatalf("%+v", s)
	}
}

func TestInvalidFaultsAreRejected(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	for body, wantText := range map[string]string{
		`{"kind":"nack","number":"*"}`:                                  "code",
		`{"kind":"nack","number":"*","code":"x"}`:                       "code",
		`{"kind":"nack","number":"*","code":200}`:                       "400 to 599",
		`{"kind":"nack","number":"*","code":463,"count":-1}`:            "negative",
		`{"kind":"stream_error","number":"*"}`:                          "tag",
		`{"kind":"stream_error","number":"*","code":1,"at":"tomorrow"}`: "tomorrow",
		`{"kind":"ban","number":"*","code":405}`:                        "403 or 406",
		`{"kind":"fail","number":"*","code":-1}`:                        "whole number",
		`{"kind":"fail","number":"*","code":4.5}`:                       "whole number",
	} {
		if status, resp := call(t, e, "POST", "/faults", body); status != 400 || !strings.Contains(resp, wantText) {
			t.Errorf("%s: %d %s", body, status, resp)
		}
	}
	for _, body := range []string{`{"kind":"fail","number":"*","code":"406"}`, `{"kind":"fail","number":"*","code":406}`} {
		if status, resp := call(t, e, "POST", "/faults", body); status != 200 {
			t.Errorf("%s: %d %s", body, status, resp)
		}
	}
	if f := e.Faults(); len(f) != 1 || f[0].Code != 406 {
		t.Errorf("%+v", f)
	}
}

// The emulator responds to an unpaired client's pings and records its unknown queries.
func TestUnpairedClientGetsResponses(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	c := newClient(t, e, nil)
	c.connect()
	await[*events.QR](c, nil)
	if _, err := sendIQ(t, c, "w:p", "get"); err != nil {
		t.Fatal("a ping:", err)
	}
	if _, err := sendIQ(t, c, "urn:xmpp:ping", "get", node{Tag: "ping"}); err != nil {
		t.Fatal("urn:xmpp:ping:", err)
	}
	before := e.Stats().Unknown
	for _, n := range []node{
		{Tag: "link_code_companion_reg", Attrs: attrs{"stage": "companion_future", "jid": userJID(ana)}},
		{Tag: "novelty"},
	} {
		if _, err := sendIQ(t, c, "md", "set", n); err == nil || !strings.Contains(err.Error(), "501") {
			t.Fatalf("%s: %v", n.Tag, err)
		}
	}
	sendRaw(t, c, node{Tag: "presence", Attrs: attrs{"id": "P"}})
	sendRaw(t, c, node{Tag: "iq", Attrs: attrs{"type": "get", "xmlns": "w:p", "to": types.ServerJID}}) // no id
	testwait.Eventually(t, "one client error and three unknown stanzas", func() bool {
		failed := 0
		for _, ev := range e.Events(0) {
			if ev.Kind == referee.KindClientError {
				failed++
			}
		}
		return failed == 1 && e.Stats().Unknown-before == 3
	})
}
