package emulator

import (
	"errors"
	"strings"
	"testing"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/server"
	"session-manager/node/lib/testwait"
)

func TestSentTokenLetsARestrictedAccountWrite(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	if err := e.SetFault(fault.Fault{Kind: fault.Reachout, Number: ana}); err != nil {
		t.Fatal(err)
	}
	if _, err := c.SendMessage(t.Context(), userJID(beto), textMessage("hola")); err == nil || !strings.Contains(err.Error(), "463") {
		t.Errorf("sending without a token: got %v, want 463", err)
	}
	if err := e.SendToken(beto, ana); err != nil {
		t.Fatal(err)
	}
	testwait.Eventually(t, "the token to be stored", func() bool {
		_, err := c.SendMessage(t.Context(), userJID(beto), textMessage("hola"))
		return err == nil
	})
	if err := e.SendToken(ana, ana); !errors.Is(err, server.ErrBadInput) {
		t.Errorf("sending a token to the same phone: got %v, want ErrBadInput", err)
	}
}
