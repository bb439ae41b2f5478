package session

import (
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/fault"
	"session-manager/node/account"
)

func TestSentMessageLeavesMemoryAndIsStillResent(t *testing.T) {
	t.Parallel()
	fx := newFixture(t)
	acct := newFakeAccount(t)
	s := fx.pair(acct)

	fx.mustSend(s, "first", account.Message{To: friend, Text: "starts the Signal session"})
	fx.eventually("the first message", func() bool { return len(fx.inbox(friend)) == 1 })
	reply, err := fx.emu.SendMessage(friend, mine, "confirms the Signal session")
	if err != nil {
		t.Fatal(err)
	}
	fx.eventually("the reply", func() bool { acct.mu.Lock(); defer acct.mu.Unlock(); _, ok := acct.incoming[reply]; return ok })

	if err := fx.emu.SetFault(fault.Fault{Kind: fault.Away, Number: friend}); err != nil {
		t.Fatal(err)
	}
	id := fx.mustSend(s, "second", account.Message{To: friend, Text: "hola"})
	var chat types.JID
	if err := acct.db.QueryRow("SELECT chat_jid FROM whatsmeow_retry_buffer WHERE message_id = $1", id).Scan(&chat); err != nil {
		t.Fatal(err)
	}
	client, err := s.conn.CurrentClient()
	if err != nil {
		t.Fatal(err)
	}

	// The fast keep-alives stop before the session does, because whatsmeow has a data race if a response arrives while it disconnects.
	fx.engine.node.KeepAlives.Min = time.Millisecond
	fx.engine.node.KeepAlives.Max = 2 * time.Millisecond
	keepAlives := s.conn.StartKeepAlives(t.Context(), client)
	//lint:ignore SA1019 nothing else shows what whatsmeow holds
	fx.eventually("the message to leave memory", func() bool { return client.DangerousInternals().GetRecentMessage(chat, id).IsEmpty() })
	keepAlives.Stop()

	if err := fx.emu.ForgetSessions(friend); err != nil {
		t.Fatal(err)
	}
	fx.emu.ClearFaults()
	fx.eventually("the retry receipt", func() bool { return fx.counter("session_manager_retries_total") > 0 })
	fx.eventually("the resent message", func() bool {
		inbox := fx.inbox(friend)
		return inbox[len(inbox)-1].Text == "hola"
	})
}
