package emulator

import (
	"testing"

	"go.mau.fi/whatsmeow/types/events"

	"session-manager/bench/emulator/server"
)

// A device that has lost its session sends a retry receipt, and the phone resends the message.
func TestPhoneResendsOnRetryReceipt(t *testing.T) {
	t.Parallel()
	e := start(t, Options{})
	addPhones(t, e, ana, beto)
	c := pair(t, e, ana)
	if _, err := c.SendMessage(t.Context(), userJID(beto), textMessage("hola")); err != nil {
		t.Fatal(err)
	}
	inboxOf(t, e, beto, 1)
	id, _ := e.SendMessage(beto, ana, "primero")
	await(c, func(m *events.Message) bool { return m.Info.ID == id })
	// The phone has replied, so the session is established before it is deleted.
	if err := c.Store.Sessions.DeleteAllSessions(t.Context(), server.LIDOf(beto)+"_1"); err != nil {
		t.Fatal(err)
	}
	id, _ = e.SendMessage(beto, ana, "segundo")
	m := await(c, func(m *events.Message) bool { return m.Info.ID == id })
	if m.Message.GetConversation() != "segundo" || m.RetryCount == 0 {
		t.Fatalf("message: retry %d, %v", m.RetryCount, m.Message)
	}
	if s := e.Stats(); s.Retries == 0 || s.RatchetForks != 0 {
		t.Fatalf("stats: %+v", s)
	}
}
