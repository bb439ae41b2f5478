package store_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/importexport"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/fence"
	"session-manager/node/store/storetest"
)

// exportRows returns an account's exported rows, in batches and as sorted text.
func exportRows(t *testing.T, s *store.Store, m importexport.Move) (all []importexport.Rows, lines []string) {
	t.Helper()
	err := s.Exporter.ReadRows(storetest.Context(t), m, func(rows importexport.Rows) error {
		all = append(all, rows)
		for _, row := range rows.Values {
			lines = append(lines, fmt.Sprintf("%s %v", rows.Table, row))
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	slices.Sort(lines)
	return all, lines
}

// importRows imports rows and starts the account.
func importRows(t *testing.T, s *store.Store, m importexport.Move, all []importexport.Rows) {
	t.Helper()
	ctx := storetest.Context(t)
	err := s.Importer.BeginImport(ctx, m)
	for _, rows := range all {
		if err == nil {
			err = s.Importer.PutRows(ctx, m, rows)
		}
	}
	if err == nil {
		err = s.Importer.EndImport(ctx, m)
	}
	if err == nil {
		err = s.Importer.StartImported(ctx, m, time.Hour)
	}
	if err != nil {
		t.Fatal(err)
	}
}

// TestImportedRowsEqualExportedRows moves an account with rows in every table from SQLite to each kind of database, and
// checks that the rows are equal and that the next owner finds the device.
func TestImportedRowsEqualExportedRows(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		from, ctx := pruneAlways(storetest.Open(t, storetest.NewSQLite(t), "n1")), storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, from, 5, 1, "5491100000001")
		seed(t, a, device)
		for name, write := range accountWrites(a, device) {
			if !strings.HasPrefix(name, "Put") {
				continue
			}
			if err := write(ctx); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
		}
		var contacts []wastore.ContactEntry
		for i := range importexport.MaxBatchRows + 1 {
			contacts = append(contacts, wastore.ContactEntry{JID: storetest.Phone(i), FullName: "somebody"})
		}
		if err := device.Contacts.PutAllContactNames(ctx, contacts); err != nil {
			t.Fatal(err)
		}
		m := importexport.Move{Cliente: 5, JID: *device.ID, Run: "r"}
		all, want := exportRows(t, from, m)
		for _, table := range importexport.Tables {
			if !slices.ContainsFunc(all, func(r importexport.Rows) bool { return r.Table == table.Name }) {
				t.Errorf("this test has no rows of %s", table.Name)
			}
		}

		to := storetest.Open(t, url, "n2")
		m.Cliente = 51
		importRows(t, to, m, all)
		if _, got := exportRows(t, to, m); !reflect.DeepEqual(got, want) {
			t.Errorf("%d rows, want %d:\n%s\nwant\n%s", len(got), len(want), strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
		owner, _ := storetest.Acquire(t, to, 51, 10)
		found, err := owner.Container.Device(ctx)
		if err != nil || *found.ID != *device.ID || *found.IdentityKey.Priv != *device.IdentityKey.Priv {
			t.Errorf("got %v, %v", found, err)
		}
		if until := owner.Container.SharedUntil(); until.Before(time.Now()) {
			t.Errorf("the device counts as shared with the other gateway only until %v", until)
		}
	})
}

// TestExportCoversWhatsmeowsTables checks that imports and exports omit none of whatsmeow's tables and columns.
func TestExportCoversWhatsmeowsTables(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, storetest.NewSQLite(t), "n1")
	var known []string
	for _, table := range importexport.Tables {
		known = append(known, table.Name)
		columns := storetest.Column(t, s, "SELECT name FROM pragma_table_info('whatsmeow_"+table.Name+"')")
		key := storetest.Column(t, s, "SELECT name FROM pragma_table_info('whatsmeow_"+table.Name+"') WHERE pk > 0 ORDER BY pk")
		flags := storetest.Column(t, s, "SELECT name FROM pragma_table_info('whatsmeow_"+table.Name+"') WHERE lower(type) = 'boolean'")
		// Other gateways don't have our own columns.
		columns = slices.DeleteFunc(columns, func(name string) bool { return name == "expires_at" || name == "sealed" })
		slices.Sort(columns)
		same := slices.Equal(columns, slices.Sorted(slices.Values(table.Columns)))
		if !same || !slices.Equal(key, table.Key) || !slices.Equal(flags, table.Flags) {
			t.Errorf("%s has columns %v, with key %v and flags %v", table.Name, columns, key, flags)
		}
	}
	for _, name := range storetest.Column(t, s,
		"SELECT substr(name, 11) FROM sqlite_master WHERE type = 'table' AND name LIKE 'whatsmeow_%'") {
		if name != "version" && !slices.Contains(known, name) {
			t.Errorf("imports and exports omit whatsmeow's table %s", name)
		}
	}
}

// TestImportKeepsExistingPairs checks that an import adds to the shared LID map without changing existing pairs, and
// that the account sees only the numbers that were imported with it.
func TestImportKeepsExistingPairs(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		_, other, _ := storetest.PairedAccount(t, s, 5, 1, "5491100000001")
		if err := other.LIDs.PutLIDMapping(ctx, storetest.LID(1), storetest.Phone(1)); err != nil {
			t.Fatal(err)
		}
		if err := other.LIDs.PutLIDMapping(ctx, storetest.LID(4), storetest.Phone(4)); err != nil {
			t.Fatal(err)
		}
		all, _ := exportRows(t, s, importexport.Move{Cliente: 5, JID: *other.ID})
		me := types.JID{User: "5491100000002", Device: 1, Server: types.DefaultUserServer}
		device := all[0]
		device.Values = [][]any{slices.Clone(device.Values[0])}
		device.Values[0][0] = me.String()
		pairs := importexport.Rows{Table: importexport.LIDMap, Columns: []string{"pn", "lid"}, Values: [][]any{
			{storetest.Phone(9).User, storetest.LID(1).User}, {storetest.Phone(2).User, storetest.LID(2).User},
			{storetest.Phone(4).User, storetest.LID(4).User},
		}}
		importRows(t, s, importexport.Move{Cliente: 51, JID: me, Run: "r"}, []importexport.Rows{device, pairs})
		a, _ := storetest.Acquire(t, s, 51, 10)
		imported, err := a.Container.Device(ctx)
		if err != nil {
			t.Fatal(err)
		}
		for n, want := range map[int]string{1: "", 2: storetest.Phone(2).User, 4: storetest.Phone(4).User} {
			if got := storetest.VisiblePhone(t, imported, storetest.LID(n)); got != want {
				t.Errorf("the imported account sees %q for LID %d, want %q", got, n, want)
			}
		}
		if got := storetest.VisiblePhone(t, other, storetest.LID(1)); got != storetest.Phone(1).User {
			t.Errorf("the other account is shown %q", got)
		}
	})
}

// TestImportIntoAnAccountInUse checks that an import is rejected during a pairing or a deletion, and that it fences a
// session that was stopped earlier.
func TestImportIntoAnAccountInUse(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		_, device, _ := storetest.PairedAccount(t, s, 5, 1, "5491100000001")
		all, _ := exportRows(t, s, importexport.Move{Cliente: 5, JID: *device.ID})
		me := types.JID{User: "5491100000002", Device: 1, Server: types.DefaultUserServer}
		all[0].Values[0][0] = me.String()
		m := importexport.Move{Cliente: 51, JID: me, Run: "r"}

		a, hold := storetest.Acquire(t, s, 51, 10)
		for _, former := range []string{"timers (cliente, chat, seconds, set_at)", "questions (cliente, chat, message, asked_at)"} {
			if _, err := s.DB.Exec(ctx, "INSERT INTO "+former+" VALUES (51, 'of another phone', 1, 1)"); err != nil {
				t.Fatal(err)
			}
		}
		a.Reporter.SaveSnapshot(account.Snapshot{State: account.QRRequired})
		a.Reporter.FlushSnapshots(ctx)
		want := "account 51 is waiting for a QR scan on node n1; stop it first (POST /session/stop)"
		if _, err := s.Importer.CheckImport(ctx, m); err == nil || err.Error() != want {
			t.Errorf("%v, want %s", err, want)
		}
		if err := a.Container.SetDesired(ctx, account.Deleted); err != nil {
			t.Fatal(err)
		}
		if _, err := s.Importer.CheckImport(ctx, m); err == nil || !strings.Contains(err.Error(), "being deleted") {
			t.Error(err)
		}
		if err := a.Container.SetDesired(ctx, account.Stopped); err != nil {
			t.Fatal(err)
		}
		importRows(t, s, m, all[:1])
		for _, table := range []string{"timers", "questions"} {
			if left := storetest.Column(t, s, "SELECT chat FROM "+table); len(left) > 0 {
				t.Errorf("%s: the chats of the former phone are left: %v", table, left)
			}
		}
		if err := a.Container.SetDesired(ctx, account.Running); err == nil || hold.Context().Err() == nil {
			t.Errorf("the former session was not fenced: %v", err)
		}
		if got, err := s.Accounts.NeedingOwner(ctx, []ownership.Cliente{51}); err != nil || !slices.Equal(got, []ownership.Cliente{51}) {
			t.Errorf("got %v, %v", got, err)
		}
	})
}

// TestEraseDeletesAnUnfinishedImport checks that imported keys are deleted if their account is erased before the import
// completes.
func TestEraseDeletesAnUnfinishedImport(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		_, device, _ := storetest.PairedAccount(t, s, 5, 1, "5491100000001")
		all, _ := exportRows(t, s, importexport.Move{Cliente: 5, JID: *device.ID})
		me := types.JID{User: "5491100000002", Device: 1, Server: types.DefaultUserServer}
		all[0].Values[0][0] = me.String()
		m := importexport.Move{Cliente: 51, JID: me, Run: "r"}
		err := s.Importer.BeginImport(ctx, m)
		if err == nil {
			err = s.Importer.PutRows(ctx, m, all[0])
		}
		if err != nil {
			t.Fatal(err)
		}
		a, hold := storetest.Acquire(t, s, 51, 10)
		if err := a.Container.SetDesired(ctx, account.Deleted); err != nil {
			t.Fatal(err)
		}
		if err := s.Eraser.Erase(ctx, 51, hold.Token()); err != nil {
			t.Fatal(err)
		}
		purgeDevices(t, s)
		left := storetest.Column(t, s, "SELECT jid FROM portings UNION ALL SELECT jid FROM whatsmeow_device ORDER BY 1")
		if !slices.Equal(left, []string{device.ID.String()}) {
			t.Errorf("%v are left", left)
		}
		if err := s.Importer.EndImport(ctx, m); err == nil {
			t.Error("the import completed after the account was erased")
		}
	})
}

// TestUndoExportFencesANewSession checks that undoing an export restores the account, and fences a session that started
// in the meantime.
func TestUndoExportFencesANewSession(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		a, device, _ := storetest.PairedAccount(t, s, 5, 1, "5491100000001")
		if err := a.Container.SetDesired(ctx, account.Stopped); err != nil {
			t.Fatal(err)
		}
		m := importexport.Move{Cliente: 5, JID: *device.ID, Place: "there", Run: "r"}
		if err := s.Exporter.BeginExport(ctx, m); err != nil {
			t.Fatal(err)
		}
		_, hold := storetest.Acquire(t, s, 5, 10)
		if err := s.Exporter.UndoExport(ctx, m); err != nil {
			t.Fatal(err)
		}
		if fence, _, err := fence.Current(ctx, s.DB, 5); err != nil || !hold.Token().Less(fence.Token) {
			t.Errorf("the session was not fenced: %v, %v", fence, err)
		}
		if is, err := s.Accounts.Paired(ctx, 5); err != nil || !is {
			t.Errorf("the account is gone: %v", err)
		}
	})
}

// TestLatestImportOfAPhoneIsFound imports a phone whose former device was also imported, and has since been logged out.
func TestLatestImportOfAPhoneIsFound(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		_, device, _ := storetest.PairedAccount(t, s, 5, 1, "5491100000001")
		all, _ := exportRows(t, s, importexport.Move{Cliente: 5, JID: *device.ID})
		for number := range uint16(2) {
			me := types.JID{User: "5491100000002", Device: number + 1, Server: types.DefaultUserServer}
			all[0].Values[0][0] = me.String()
			m := importexport.Move{Cliente: 51, JID: me, Run: "r"}
			importRows(t, s, m, all[:1])
			if found, _, err := s.Importer.FindMove(storetest.Context(t), me.User); err != nil || found.JID != me {
				t.Errorf("got %v, %v, want %v", found.JID, err, me)
			}
			if _, err := s.DB.Exec(storetest.Context(t), "UPDATE clientes SET jid = NULL, desired = 'stopped' WHERE cliente = 51"); err != nil {
				t.Fatal(err)
			}
		}
	})
}
