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
	"session-manager/bench/testkit/testbin"
	"session-manager/node/account"
)

// The next owner learns of a contact even if its predecessor died between WhatsApp's notification and the fetch, or if
// the contact was saved while no owner was connected.
func TestAddressBookSyncsAcrossOwners(t *testing.T) {
	t.Parallel()
	fx := newFixtureWithOptions(t, slog.New(slog.DiscardHandler), emulator.Options{})
	fx.engine.syncDelay = 0
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	save := func(name string) {
		t.Helper()
		if err := fx.emu.SaveContacts(mine, []phone.AddressBookEntry{{Number: friend, Name: name}}); err != nil {
			t.Fatal(err)
		}
	}
	waitName := func(name string) {
		t.Helper()
		fx.eventually(name+" in the address book", func() bool { return acct.savedName(t, friend) == name })
	}
	fx.eventually("the initial sync", func() bool { return !fx.emu.Devices()[0].Fresh })
	save("Ana")
	waitName("Ana")

	unheard := fx.countEvents(referee.KindUnheard)
	fx.setFault(fault.Fault{Kind: fault.IQ, XMLNS: "w:sync:app:state"})
	save("Ana Paz")
	fx.eventually("the fetch", func() bool { return fx.countEvents(referee.KindUnheard) > unheard && fx.emu.Devices()[0].Queued == 0 })
	stopNow(t, s)
	fx.emu.ClearFaults()
	s = fx.start(acct)
	fx.waitState(s, account.Ready)
	waitName("Ana Paz")

	awaitFetches(t, s)
	stopNow(t, s)
	save("Ana María Paz")
	s = fx.start(acct)
	fx.waitState(s, account.Ready)
	waitName("Ana María Paz")
	awaitFetches(t, s)
}

// savedName returns the name that the stored address book has for a number.
func (acct *fakeAccount) savedName(t *testing.T, number string) string {
	t.Helper()
	var name sql.NullString
	err := acct.db.QueryRow("SELECT full_name FROM whatsmeow_contacts WHERE their_jid = $1", number+"@s.whatsapp.net").Scan(&name)
	if err != nil && !errors.Is(err, sql.ErrNoRows) {
		t.Fatal(err)
	}
	return name.String
}

// An owner that dies during a sync may leave a hash that matches no later patch, or may have read the address book
// without storing its names. The whole collection is then fetched again: an old snapshot, and the changes since.
func TestPartiallyStoredAddressBookIsFetchedAgain(t *testing.T) {
	t.Parallel()
	fx := newFixtureWithOptions(t, slog.New(slog.DiscardHandler), emulator.Options{})
	fx.engine.syncDelay = 0
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.eventually("the initial sync", func() bool { return !fx.emu.Devices()[0].Fresh })
	if err := fx.emu.SaveContacts(mine, []phone.AddressBookEntry{{Number: friend, Name: "Ana"}, {Number: mine, Name: "Eva"}}); err != nil {
		t.Fatal(err)
	}
	fx.eventually("the first contact", func() bool { return acct.savedName(t, friend) == "Ana" })
	if _, err := acct.db.Exec("DELETE FROM whatsmeow_app_state_mutation_macs"); err != nil {
		t.Fatal(err)
	}
	if err := fx.emu.SaveContacts(mine, []phone.AddressBookEntry{{Number: friend, Name: "Ana Paz"}, {Number: mine}}); err != nil {
		t.Fatal(err)
	}
	fx.eventually("the change", func() bool { return acct.savedName(t, friend) == "Ana Paz" })
	awaitFetches(t, s)
	stopNow(t, s)
	// as if the owner had died before storing them
	if _, err := acct.db.Exec("UPDATE whatsmeow_contacts SET first_name = NULL, full_name = NULL"); err != nil {
		t.Fatal(err)
	}
	s = fx.start(acct)
	fx.waitState(s, account.Ready)
	fx.eventually("the names that were not stored", func() bool { return acct.savedName(t, friend) == "Ana Paz" })
	fx.eventually("the deleted contact to lose its name", func() bool { return acct.savedName(t, mine) == "" })
	awaitFetches(t, s)
}

// The sync waits for an unavailable store without dropping the connection.
func TestAddressBookSyncWaitsForStore(t *testing.T) {
	t.Parallel()
	fx := newFixtureWithOptions(t, slog.New(slog.DiscardHandler), emulator.Options{})
	acct := newFakeAccount(t)
	s := fx.pair(acct)
	fx.eventually("the initial sync", func() bool { return !fx.emu.Devices()[0].Fresh })
	awaitFetches(t, s)
	stopNow(t, s)
	if err := fx.emu.SaveContacts(mine, []phone.AddressBookEntry{{Number: friend, Name: "Ana"}}); err != nil {
		t.Fatal(err)
	}
	fx.engine.syncDelay, acct.failAddressBook = 0, 3
	s = fx.start(acct)
	fx.waitState(s, account.Ready)
	logins := fx.emu.Devices()[0].Logins
	fx.eventually("the contact", func() bool { return acct.savedName(t, friend) == "Ana" })
	if now := fx.emu.Devices()[0].Logins; now != logins || s.Snapshot().State != account.Ready {
		t.Errorf("got %d more logins and state %s, want none and READY", now-logins, s.Snapshot().State)
	}
	awaitFetches(t, s)
}

// whatsmeow holds its app state lock while it downloads a collection, and after linking it does so with a context that never ends.
func TestStalledDownloadReleasesTheAppStateLock(t *testing.T) {
	t.Parallel()
	for name, timeout := range map[string]time.Duration{"timeout": time.Second, "end of the session": time.Hour} {
		t.Run(name, func(t *testing.T) {
			if timeout != time.Hour {
				testbin.Full(t) // the other downloads must finish within the timeout
			}
			t.Parallel()
			fx := newFixtureWithOptions(t, slog.New(slog.DiscardHandler), emulator.Options{})
			fx.engine.node.BlobTimeout.Set(timeout)
			acct := newFakeAccount(t)
			s := fx.pair(acct)
			fx.eventually("the initial sync", func() bool { return !fx.emu.Devices()[0].Fresh })
			for _, name := range []string{"Ana", "Ana Paz"} { // a snapshot omits the last change
				fx.must(fx.emu.SaveContacts(mine, []phone.AddressBookEntry{{Number: friend, Name: name}}))
				fx.eventually("the address book", func() bool { return acct.savedName(t, friend) == name })
			}
			awaitFetches(t, s)

			if err := fx.emu.SetFault(fault.Fault{Kind: fault.Media, Method: "GET", Effect: fault.Stall, Count: 1}); err != nil {
				t.Fatal(err)
			}
			client := s.conn.Current().Client
			fetched := make(chan error, 1)
			go func() {
				fetched <- client.FetchAppState(context.Background(), appstate.WAPatchCriticalUnblockLow, true, false)
			}()
			fx.eventually("the download", func() bool { return len(fx.emu.Server.Faults()) == 0 || len(fetched) > 0 })
			if len(fx.emu.Server.Faults()) > 0 {
				t.Fatalf("the fetch has ended without a download: %v", <-fetched)
			}

			if timeout == time.Hour {
				stopNow(t, s)
			}
			fx.eventually("the end of the fetch", func() bool { return len(fetched) > 0 })
			if err := <-fetched; err != nil && timeout != time.Hour {
				t.Errorf("the download was not repeated: %v", err)
			}
		})
	}
}
