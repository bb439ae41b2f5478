package session

import (
	"context"
	"database/sql"
	"errors"
	"log/slog"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/appstate"

	"session-manager/bench/emulator"
	"session-manager/bench/emulator/fault"
	"session-manager/bench/emulator/phone"
	"session-manager/bench/emulator/referee"
	"session-manager/node/account"
)

// A contact that the phone saves is known at the next owner, though the one before died between WhatsApp's announcement and the fetch.
// So is one that was saved while no owner was connected.
func TestTheAddressBookSurvivesItsOwner(t *testing.T) {
	t.Parallel()
	w := newWorldOf(t, slog.New(slog.DiscardHandler), emulator.Options{})
	w.engine.contactsPause = 0
	m := newMemory(t)
	s := w.pair(m)
	save := func(name string) {
		t.Helper()
		if err := w.emu.SaveContacts(mine, []phone.Saved{{Number: friend, Name: name}}); err != nil {
			t.Fatal(err)
		}
	}
	knows := func(name string) {
		t.Helper()
		w.eventually(name+" in the address book", func() bool { return m.savedName(t, friend) == name })
	}
	w.eventually("the phone to have told it all", func() bool { return !w.emu.Devices()[0].Fresh })
	save("Ana")
	knows("Ana")

	unheard := w.count(referee.KindUnheard)
	w.fault(fault.Fault{Kind: fault.IQ, XMLNS: "w:sync:app:state"})
	save("Ana Paz")
	w.eventually("the fetch", func() bool { return w.count(referee.KindUnheard) > unheard && w.emu.Devices()[0].Queued == 0 })
	stopNow(t, s)
	w.emu.ClearFaults()
	s = w.start(m)
	w.waitFor(s, account.Ready)
	knows("Ana Paz")

	stopNow(t, s)
	save("Ana María Paz")
	s = w.start(m)
	w.waitFor(s, account.Ready)
	knows("Ana María Paz")
}

// savedName returns what the stored address book calls a number.
func (m *memory) savedName(t *testing.T, number string) string {
	t.Helper()
	var name sql.NullString
	err := m.db.QueryRow("SELECT full_name FROM whatsmeow_contacts WHERE their_jid = $1", number+"@s.whatsapp.net").Scan(&name)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		t.Fatal(err)
	}
	return name.String
}

// until returns a context that ends once WhatsApp has received another request of this kind.
func (w *world) until(kind string) context.Context {
	before := w.count(kind)
	ctx, cancel := context.WithCancel(w.t.Context())
	w.t.Cleanup(cancel)
	go func() {
		for ctx.Err() == nil && w.count(kind) == before {
			time.Sleep(5 * time.Millisecond)
		}
		cancel()
	}()
	return ctx
}

// count returns how many requests of this kind WhatsApp has received.
func (w *world) count(kind string) (n int) {
	for _, e := range w.emu.Events(0) {
		if e.Kind == kind {
			n++
		}
	}
	return n
}

// An owner that dies amid a change leaves a hash that no later change fits, or has read the address book and stored no names. The
// collection is then fetched anew: an old snapshot, and the changes since.
func TestAHalfStoredAddressBookIsFetchedAnew(t *testing.T) {
	t.Parallel()
	w := newWorldOf(t, slog.New(slog.DiscardHandler), emulator.Options{})
	w.engine.contactsPause = 0
	m := newMemory(t)
	s := w.pair(m)
	w.eventually("the phone to have told it all", func() bool { return !w.emu.Devices()[0].Fresh })
	if err := w.emu.SaveContacts(mine, []phone.Saved{{Number: friend, Name: "Ana"}, {Number: mine, Name: "Eva"}}); err != nil {
		t.Fatal(err)
	}
	w.eventually("the first contact", func() bool { return m.savedName(t, friend) == "Ana" })
	if _, err := m.db.Exec("DELETE FROM whatsmeow_app_state_mutation_macs"); err != nil {
		t.Fatal(err)
	}
	if err := w.emu.SaveContacts(mine, []phone.Saved{{Number: friend, Name: "Ana Paz"}, {Number: mine}}); err != nil {
		t.Fatal(err)
	}
	w.eventually("the change", func() bool { return m.savedName(t, friend) == "Ana Paz" })
	stopNow(t, s)
	if _, err := m.db.Exec("UPDATE whatsmeow_contacts SET first_name = NULL, full_name = NULL"); err != nil { // it has not stored them
		t.Fatal(err)
	}
	w.waitFor(w.start(m), account.Ready)
	w.eventually("the names that were not stored", func() bool { return m.savedName(t, friend) == "Ana Paz" })
	if name := m.savedName(t, mine); name != "" {
		t.Errorf("a deleted contact is %q", name)
	}
}

// The fetch waits for a store that is away. It costs the account no connection.
func TestTheAddressBookWaitsForTheStore(t *testing.T) {
	t.Parallel()
	w := newWorldOf(t, slog.New(slog.DiscardHandler), emulator.Options{})
	m := newMemory(t)
	s := w.pair(m)
	w.eventually("the phone to have told it all", func() bool { return !w.emu.Devices()[0].Fresh })
	awaitFetches(t, s)
	stopNow(t, s)
	if err := w.emu.SaveContacts(mine, []phone.Saved{{Number: friend, Name: "Ana"}}); err != nil {
		t.Fatal(err)
	}
	w.engine.contactsPause, m.failBooks = 0, 3
	s = w.start(m)
	w.waitFor(s, account.Ready)
	logins := w.emu.Devices()[0].Logins
	w.eventually("the contact", func() bool { return m.savedName(t, friend) == "Ana" })
	if now := w.emu.Devices()[0].Logins; now != logins || s.Snapshot().State != account.Ready {
		t.Errorf("%d logins more, %s", now-logins, s.Snapshot().State)
	}
	awaitFetches(t, s)
}

// awaitFetches waits for the fetches of app state that a session has begun, by queuing behind them. Use it before a stop that would meet
// one: whatsmeow has a race if a query is cancelled while it is written, and its answer has already come.
func awaitFetches(t *testing.T, s *Session) {
	client := s.conn.Current().Client
	for range appstate.AllPatchNames { // each may let one more pass
		_ = client.FetchAppState(t.Context(), appstate.WAPatchCriticalUnblockLow, false, false) // only the wait counts
	}
}
