package session

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"slices"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/appstate"

	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
)

// stopNow stops a session as a handover does, and waits until it has ended.
func stopNow(t *testing.T, s *Session) {
	t.Helper()
	s.Stop(ownership.ErrReleased)
	select {
	case <-s.Done():
	case <-time.After(testwait.Timeout):
		t.Fatal("timed out waiting for the session to end")
	}
}

// setFault injects a fault for the account.
func (fx *fixture) setFault(f fault.Fault) {
	fx.t.Helper()
	f.Number = mine
	if err := fx.emu.SetFault(f); err != nil {
		fx.t.Fatal(err)
	}
}

// loginAttempts returns the number of accepted and rejected logins.
func (fx *fixture) loginAttempts() (n int) {
	for _, e := range fx.emu.Events(0) {
		if e.Kind == referee.KindLogin || e.Kind == referee.KindRefused {
			n++
		}
	}
	return n
}

// cancelAfter returns a context that is canceled once the emulator has recorded another event of the given kind.
func (fx *fixture) cancelAfter(kind string) context.Context {
	before := fx.countEvents(kind)
	ctx, cancel := context.WithCancel(fx.t.Context())
	fx.t.Cleanup(cancel)
	go func() {
		for ctx.Err() == nil && fx.countEvents(kind) == before {
			time.Sleep(5 * time.Millisecond)
		}
		cancel()
	}()
	return ctx
}

// countEvents returns how many events of the given kind the emulator has recorded.
func (fx *fixture) countEvents(kind string) (n int) {
	for _, e := range fx.emu.Events(0) {
		if e.Kind == kind {
			n++
		}
	}
	return n
}

// awaitFetches waits for the session's app state fetches by queuing behind them. Call it before a stop that could
// interrupt one: whatsmeow has a data race if a query is canceled while it is being written and its response has
// already arrived.
func awaitFetches(t *testing.T, s *Session) {
	client := s.conn.Current().Client
	for range appstate.AllPatchNames { // each call may let one more fetch through
		_ = client.FetchAppState(t.Context(), appstate.WAPatchCriticalUnblockLow, false, false) // only the wait matters
	}
}

// mustSend sends a message with the given key, and returns its ID.
func (fx *fixture) mustSend(s *Session, key string, m account.Message) string {
	fx.t.Helper()
	m.Key, m.BodyHash = key, [32]byte{byte(len(key)), key[0]}
	sent, err := s.Send(context.Background(), m)
	if err != nil {
		fx.t.Fatalf("%s: %v", key, err)
	}
	return sent.MessageID
}

// waitShown waits until a phone has a message, and returns what the phone shows.
func (fx *fixture) waitShown(number, id string) (m phone.Message) {
	fx.t.Helper()
	fx.eventually(id, func() bool {
		inbox := fx.inbox(number)
		at := slices.IndexFunc(inbox, func(m phone.Message) bool { return m.ID == id })
		if at >= 0 {
			m = inbox[at]
		}
		return at >= 0
	})
	return m
}

// trySend sends a message with the given key, and hashes its content as the API does.
func (fx *fixture) trySend(s *Session, key string, m account.Message) (account.Sent, error) {
	fx.t.Helper()
	body, err := json.Marshal(m)
	if err != nil {
		fx.t.Fatal(err)
	}
	m.Key, m.BodyHash = key, sha256.Sum256(body)
	return s.Send(fx.t.Context(), m)
}

// waitEvent skips the first after events, waits for one with the given name, and returns its payload.
func (fx *fixture) waitEvent(acct *fakeAccount, after int, name string) (payload map[string]any) {
	fx.t.Helper()
	fx.eventually(name, func() bool {
		acct.mu.Lock()
		defer acct.mu.Unlock()
		i := slices.IndexFunc(acct.log[after:], func(e account.Event) bool { return e.Name == name })
		if i < 0 {
			return false
		}
		if err := json.Unmarshal(acct.log[after+i].Payload, &payload); err != nil {
			fx.t.Fatal(err)
		}
		return true
	})
	return payload
}

func textTo(recipient, text string) account.Message {
	return account.Message{To: recipient, Text: text, Key: recipient + text, BodyHash: sha256.Sum256([]byte(text))}
}

func addPhone(t *testing.T, fx *fixture, number string) string {
	t.Helper()
	if _, err := fx.emu.AddPhone(number, "phone"); err != nil {
		t.Fatal(err)
	}
	return number
}

func (fx *fixture) must(err error) {
	fx.t.Helper()
	if err != nil {
		fx.t.Fatal(err)
	}
}

// testContext returns a context with a generous deadline.
func testContext(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), testwait.Timeout)
	t.Cleanup(cancel)
	return ctx
}

const neighbor = "5491100000003"

// addNeighbor adds a second person who can write to the account.
func (fx *fixture) addNeighbor() {
	fx.t.Helper()
	if _, err := fx.emu.AddPhone(neighbor, "Eva"); err != nil {
		fx.t.Fatal(err)
	}
}

// receiveMessage makes a phone write a message, waits for its event, and returns its ID.
func (fx *fixture) receiveMessage(acct *fakeAccount, from string, writing phone.SendRequest) string {
	fx.t.Helper()
	before := acct.eventCount()
	id, err := fx.emu.Write(from, writing)
	if err != nil {
		fx.t.Fatal(err)
	}
	fx.waitEvent(acct, before, account.EventMessage)
	return id
}

// dropSockets closes the account's connections, so that it logs in again.
func (fx *fixture) dropSockets() {
	fx.t.Helper()
	if err := fx.emu.SetFault(fault.Fault{Kind: fault.Drop, Number: mine}); err != nil {
		fx.t.Fatal(err)
	}
}
