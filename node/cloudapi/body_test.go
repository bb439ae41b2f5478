package cloudapi

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
)

// TestBodies checks the body for each kind of event, byte for byte. Each block of testdata/bodies.txt has a name, the
// event's name and payload, and the expected first change of the entry. "none" means that webhooks in this format don't
// get the event.
func TestBodies(t *testing.T) {
	text, err := os.ReadFile("testdata/bodies.txt")
	if err != nil {
		t.Fatal(err)
	}
	all := &account.Webhook{Format: account.FormatCloud, Events: account.CloudEvents}
	blocks := regexp.MustCompile(`(?m)^# `).Split(string(text), -1)[1:]
	for _, block := range blocks {
		lines := strings.Split(strings.TrimSpace(block), "\n")
		if len(lines) != 3 {
			t.Fatalf("%d lines: %s", len(lines), block)
		}
		event, payload, _ := strings.Cut(lines[1], " ")
		e := &account.Event{ID: "evt_1", Sequence: 1042, Name: event, At: time.Unix(1797824350, 999_000_000), Payload: []byte(payload)}
		wants := all.Reads(event) && Wants(all, e)
		if wants != (lines[2] != "none") {
			t.Errorf("%s: Wants = %t", lines[0], wants)
		}
		if !wants {
			continue
		}
		want := `{"object":"whatsapp_business_account","entry":[{"id":"51","changes":[` + lines[2] + `]}]}`
		e.Node, e.Epoch, e.StoredAt = "node2", "1.77", time.Now() // these must not affect the body
		if body, err := Body(all, 51, e); err != nil || string(body) != want {
			t.Errorf("%s: %v\n got %s\nwant %s", lines[0], err, body, want)
		}
	}
}

// A webhook that doesn't subscribe to message.sent gets message statuses, but no messages sent from the phone.
func TestWantsFollowsSubscriptions(t *testing.T) {
	events := map[string]*account.Event{
		"message":       {Name: "message", Payload: []byte(`{"type":"text","text":"hola"}`)},
		"own":           {Name: "message.sent", Payload: []byte(`{"from_me":true,"source":"api"}`)},
		"phone":         {Name: "message.sent", Payload: []byte(`{"from_me":true,"source":"phone"}`)},
		"own reaction":  {Name: "message.reaction", Payload: []byte(`{"from_me":true,"source":"api"}`)},
		"phone's":       {Name: "message.reaction", Payload: []byte(`{"from_me":true}`)},
		"reaction":      {Name: "message.reaction", Payload: []byte(`{}`)},
		"edit":          {Name: "message.edited", Payload: []byte(`{}`)},
		"delivered":     {Name: "message.ack", Payload: []byte(`{"id":"3EB0C4","ack":2}`)},
		"taken":         {Name: "message.ack", Payload: []byte(`{"id":"3EB0C4","ack":1}`)},
		"group's":       {Name: "message.ack", Payload: []byte(`{"id":"3EB0C4","ack":2,"is_group":true}`)},
		"to the phone":  {Name: "message.ack", Payload: []byte(`{"id":"3A0C4","ack":2}`)},
		"not a message": {Name: "call.received", Payload: []byte(`{}`)},
	}
	for names, gets := range map[string]string{
		"message message.reaction message.ack": "message, own, own reaction, reaction, delivered",
		"message":                              "message",
		"message.ack":                          "own, own reaction, delivered",
		"message.sent":                         "phone",
		"message.sent message.reaction":        "phone, phone's, reaction",
		"*":                                    "message, own, own reaction, reaction, edit, delivered",
	} {
		w := &account.Webhook{Format: account.FormatCloud, Events: strings.Fields(names)}
		for name, e := range events {
			want := strings.Contains(", "+gets+", ", ", "+name+", ")
			if got := w.Reads(e.Name) && Wants(w, e); got != want {
				t.Errorf("%s: %s: %t", names, name, got)
			}
		}
	}
}
