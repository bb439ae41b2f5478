package webhook

import (
	"testing"

	"session-manager/node/account"
)

func TestHubFormatDeliversOnlyTextualMessages(t *testing.T) {
	for payload, want := range map[string]string{
		`{"type":"text","text":"Hi"}`:                      "Hi",
		`{"type":"template","text":"Shipped"}`:             "Shipped",
		`{"type":"buttonsResponse","text":"Yes"}`:          "Yes",
		`{"type":"product","caption":"In red?"}`:           "In red?",
		`{"type":"image","caption":"Look"}`:                "",
		`{"type":"sendPayment","text":"Lunch"}`:            "",
		`{"type":"unknown","text":null}`:                   "",
		`{"type":"list","text":"Menu","is_group":true}`:    "",
		`{"type":"template","text":"Sale","history":true}`: "",
	} {
		body, ok := hubText(&account.Event{Name: account.EventMessage, Payload: []byte(payload)})
		if ok != (want != "") || body.Message != want {
			t.Errorf("%s: got ok = %t and text %q, want %q", payload, ok, body.Message, want)
		}
	}
}
