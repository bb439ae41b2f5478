package session

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"go.mau.fi/util/dbutil"
	"go.mau.fi/whatsmeow/appstate"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/store/device"
)

// statementWatch is a database logger that passes each statement to the current function.
type statementWatch struct {
	dbutil.DatabaseLogger
	seen atomic.Pointer[func(query string)]
}

func (w *statementWatch) QueryTiming(_ context.Context, _, query string, _ []any, _ int, _ time.Duration, _ error) {
	if seen := w.seen.Load(); seen != nil {
		(*seen)(query)
	}
}

// watchStatements must be called before link.
func (r *reader) watchStatements() *statementWatch {
	w := &statementWatch{DatabaseLogger: dbutil.NoopLogger}
	r.db.DB.Log = w
	return w
}

// fillAddressBook saves contacts on the phone, so that its snapshot has them all. An empty name deletes them.
func (r *reader) fillAddressBook(count int, name string) {
	book := make([]phone.AddressBookEntry, count)
	for i := range book {
		book[i] = phone.AddressBookEntry{Number: fmt.Sprint(5491150000000 + i), Name: name}
	}
	r.must(r.emu.SaveContacts(mine, book))
	r.must(r.emu.SaveContacts(mine, []phone.AddressBookEntry{{Number: friend, Name: "Ana"}})) // a snapshot omits the last change
}

func (r *reader) linkWithKeys() *reader {
	r.link()
	r.must(r.emu.ChangeAppState(mine, phone.AppStateChange{ShareKeys: true}))
	return r
}

func (r *reader) hasAddressBook() bool {
	has, err := r.stored.History.HasAddressBook(r.t.Context())
	r.must(err)
	return has
}

func (r *reader) waitAddressBook(want int) {
	r.t.Helper()
	r.eventually("the address book", r.hasAddressBook)

	var names, macs int
	r.must(r.db.DB.QueryRow(r.t.Context(), `SELECT (SELECT count(*) FROM whatsmeow_contacts WHERE full_name <> ''),
		(SELECT count(*) FROM whatsmeow_app_state_mutation_macs WHERE name = 'critical_unblock_low')`).Scan(&names, &macs))
	if names != want || macs != want {
		r.t.Fatalf("got %d names and %d MACs, want %d", names, macs, want)
	}
}

func TestAddressBookOf50000IsRead(t *testing.T) {
	testbin.Slow(t)
	r := newReader(t)
	r.fillAddressBook(50_000, "María Fernanda González")
	r.linkWithKeys()

	testwait.Within(t, 5*testwait.Timeout, "the address book", r.hasAddressBook) // the race detector makes it take minutes
	r.waitAddressBook(50_001)
}

// After the interruption, the test fetches only the changes, as release 1.0 does when it finds some names.
func TestInterruptedAddressBookIsFetchedAgain(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	const count = 2*device.CollectionBatchSize + 1
	r := newReader(t)
	r.engine.syncDelay = time.Hour // on a slow machine, the login's own fetch would repair the interruption first
	watch := r.watchStatements()
	r.fillAddressBook(count, "Eva")
	r.linkWithKeys().waitAddressBook(count + 1)
	client := r.session.conn.Current().Client

	for table, statements := range map[string]int32{"whatsmeow_app_state_mutation_macs": 4, "whatsmeow_contacts": 5} { // in the second batch
		_, err := r.db.DB.Exec(t.Context(), "DELETE FROM whatsmeow_contacts WHERE full_name = 'Eva'")
		r.must(err)

		ctx, interrupt := context.WithCancel(t.Context())
		var inserts atomic.Int32
		watch.seen.Store(new(func(query string) {
			if strings.Contains(query, "INSERT INTO "+table) && inserts.Add(1) == statements {
				interrupt()
			}
		}))
		err = client.FetchAppState(ctx, appstate.WAPatchCriticalUnblockLow, true, false)
		interrupt()
		if err == nil || r.hasAddressBook() {
			t.Fatalf("the address book counts as read after an interruption in %s: %v", table, err)
		}

		if err := client.FetchAppState(t.Context(), appstate.WAPatchCriticalUnblockLow, false, false); err == nil {
			t.Fatalf("a part of %s verifies", table)
		}
		r.waitAddressBook(count + 1)
	}
}

func TestOversizedAddressBookIsReported(t *testing.T) {
	testbin.Full(t)
	t.Parallel()
	r := newReader(t)
	r.fillAddressBook(100, "Eva "+strings.Repeat("a", 170_000))
	r.engine.syncDelay = 0
	r.linkWithKeys()
	list := func() error {
		_, _, err := r.db.Contacts.Contacts(t.Context(), 51, "", 1, func(*account.KnownContact) bool { return true })
		return err
	}

	if _, err := r.session.appSync.Read(t.Context(), appstate.WAPatchCriticalUnblockLow); !errors.Is(err, account.ErrAppStateTooLarge) {
		t.Fatalf("got %v, want ErrAppStateTooLarge", err)
	}
	current := r.session.conn.Current()
	r.eventually("the phone's key", func() bool {
		key, _ := current.Client.Store.AppStateKeys.GetLatestAppStateSyncKeyID(t.Context())
		return key != nil
	})
	r.session.appSync.ScheduleSync(current.ConnCtx, current.Client) // without a delay, the login's may have preceded the key
	r.eventually("the list's error", func() bool { return errors.Is(list(), account.ErrAppStateTooLarge) })

	r.fillAddressBook(100, "")
	r.waitAddressBook(1)
	r.must(list())
}
