package emulator

import (
	"strings"
	"testing"

	"go.mau.fi/whatsmeow"
)

func TestPhonesCheckReportingTokens(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	send := func(extra whatsmeow.SendRequestExtra) {
		t.Helper()
		if _, err := c.SendMessage(t.Context(), userJID(beto), textMessage("hola"), extra); err != nil {
			t.Fatal(err)
		}
	}
	send(whatsmeow.SendRequestExtra{ID: "NONE"})
	wrong := []node{{Tag: "reporting", Content: []node{{Tag: "reporting_token", Content: make([]byte, 16)}}}}
	c.SendReportingTokens = true
	send(whatsmeow.SendRequestExtra{ID: "WRONG", AdditionalNodes: &wrong}) // it precedes whatsmeow's token
	send(whatsmeow.SendRequestExtra{ID: "VALID"})
	send(whatsmeow.SendRequestExtra{ID: "TWICE"})
	send(whatsmeow.SendRequestExtra{ID: "TWICE"}) // with another random secret
	send(whatsmeow.SendRequestExtra{ID: "LAST"})
	inbox := inboxOf(t, e, beto, 5)
	for i, want := range []struct {
		reportable bool
		problem    string
	}{{false, ""}, {false, "reporting token"}, {true, ""}, {true, "another messageSecret"}} {
		got := inbox[i]
		if got.Reportable != want.reportable || (got.Problem == "") != (want.problem == "") || !strings.Contains(got.Problem, want.problem) {
			t.Errorf("%s: reportable is %v, the problem is %q; want %+v", got.ID, got.Reportable, got.Problem, want)
		}
	}
}
