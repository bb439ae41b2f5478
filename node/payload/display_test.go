package payload

import (
	"encoding/json"
	"strings"
	"testing"

	"go.mau.fi/whatsmeow/proto/waE2E"
)

func TestEveryKindOfMessageHasADescription(t *testing.T) {
	for field, k := range kinds {
		if _, ok := typeLabels[k.typ]; !ok && k.typ != "" {
			t.Errorf("typeLabels lacks %q, the type of %s", k.typ, field)
		}
	}
}

func TestDisplayText(t *testing.T) {
	for _, row := range []struct{ fields, want string }{
		{`"type":"text","text":"Hi\nthere"`, "Hi\nthere"},
		{`"type":"text","text":"Hi","forwarded":true,"Edited":true`, "[Forwarded]\n[Edited]\nHi"},
		{`"type":"image","caption":"secret","media":{},"reply_to":{"text":"a"},"Deleted":true`, "[Deleted message]"},
		{`"type":"image","caption":"secret","media":{},"view_once":true`, "[View-once message, which only the phone can show]"},
		{`"type":"image","media":{},"OmitFile":true`, ""},
		{`"type":"voice","media":{"seconds":1}`, "[Voice note: 1 second]"},
		{`"reason":"damaged"`, "[Message that can't be decrypted]"},
		{`"type":"interactive"`, "[Message that only the phone can show]"},
		{`"type":"sendPayment","text":"Paid"`, "[Payment notice, unverified]\nPaid"},
		{`"type":"requestPayment","payment":{"amount":2500000,"currency":"COP"}`, "[Payment request: 2500000 COP]"},
		{`"type":"event","text":"Party","event":{"canceled":true}`, "[Event: canceled]\nParty"},
		{`"type":"poll","poll":{"name":"When?","options":["a","b"]},"Tally":{"b":2}`, "[Poll: When?]\n[Option: a]\n[Option: b, 2 votes]"},
		{`"type":"template","caption":"Your bill","media":{"type":"document","filename":"a\n.pdf"},"buttons":[{"title":"Pay","code":"7"}]`,
			"[Document: a .pdf]\nYour bill\n[Button: Pay, 7]"},
		{`"type":"buttonsResponse","text":"Yes","choice":{"title":"Yes"}`, "Yes"},
		{`"type":"text","text":"3","choice":{"title":"The second"},"Edited":true`, "[Edited]\n3"},
		{`"type":"text","text":"?","reply_to":{"status":true}`, "[Reply to a status]\n?"},
		{`"type":"text","text":"?","reply_to":{"text":"forged"},"Quoted":{"type":"text","text":"real","reply_to":{"text":"older"}}`,
			"[Reply to own message: real]\n?"},
		{`"type":"text","text":"?","reply_to":{"text":"` + strings.Repeat("ñ", 501) + `"}`,
			"[Reply to a message, as quoted by the sender: " + strings.Repeat("ñ", 500) + "…]\n?"},
	} {
		var d Display
		if err := json.Unmarshal([]byte("{"+row.fields+"}"), &d); err != nil {
			t.Fatal(err)
		}
		if got := d.Text(); got != row.want {
			t.Errorf("%s: got %q, want %q", row.fields, got, row.want)
		}
	}
}

func TestQuoteDoesNotRevealAViewOnceCaption(t *testing.T) {
	var d Display
	photo := &waE2E.Message{ImageMessage: &waE2E.ImageMessage{Caption: new("secret"), ViewOnce: new(true)}}
	d.quote(&waE2E.ContextInfo{StanzaID: new("A"), QuotedMessage: photo}, People{})
	if got := d.Quote(); got != "[Reply to a message]" {
		t.Errorf("got %q", got)
	}
}
