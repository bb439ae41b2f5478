package store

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
	"session-manager/node/store/fence"
)

// readAll returns all rows of an account, each as text, without those of the shared map.
func readAll(t *testing.T, s *Store, m importexport.Move) (all []importexport.Rows, lines []string) {
	t.Helper()
	err := s.Exporter.ReadRows(deadline(t), m, func(rows importexport.Rows) error {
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

// bring imports rows, and lets the account run.
func bring(t *testing.T, s *Store, m importexport.Move, all []importexport.Rows) {
	t.Helper()
	ctx := deadline(t)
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

// TestImportedRowsAreTheExportedOnes moves an account with rows in each table from a store to another one, of both kinds, and compares
// them. The next owner finds its device.
func TestImportedRowsAreTheExportedOnes(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		from, ctx := pruneAlways(open(t, newSQLite(t), "n1")), deadline(t)
		a, device, _ := paired(t, from, 5, 1, "5491100000001")
		seed(t, a, device)
		for name, write := range writes(a, device) {
			if !strings.HasPrefix(name, "Put") {
				continue
			}
			if err := write(ctx); err != nil {
				t.Fatalf("%s: %v", name, err)
			}
		}
		var contacts []wastore.ContactEntry
		for i := range importexport.MostRows + 1 {
			contacts = append(contacts, wastore.ContactEntry{JID: phoneNumber(i), FullName: "somebody"})
		}
		if err := device.Contacts.PutAllContactNames(ctx, contacts); err != nil {
			t.Fatal(err)
		}
		m := importexport.Move{Cliente: 5, JID: *device.ID, Run: "r"}
		all, want := readAll(t, from, m)
		for _, table := range importexport.Tables {
			if !slices.ContainsFunc(all, func(r importexport.Rows) bool { return r.Table == table.Name }) {
				t.Errorf("this test has no rows of %s", table.Name)
			}
		}

		to := open(t, url, "n2")
		m.Cliente = 51
		bring(t, to, m, all)
		if _, got := readAll(t, to, m); !reflect.DeepEqual(got, want) {
			t.Errorf("%d rows, want %d:\n%s\nwant\n%s", len(got), len(want), strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
		owner, _ := own(t, to, 51, 10)
		found, err := owner.Container.Device(ctx)
		if err != nil || *found.ID != *device.ID || *found.IdentityKey.Priv != *device.IdentityKey.Priv {
			t.Errorf("%v, %v", found, err)
		}
		if until := owner.Container.SharedUntil(); until.Before(time.Now()) {
			t.Errorf("the other gateway is forgotten: %v", until)
		}
	})
}

// TestImportTablesAreWhatsmeows finds tables and columns of whatsmeow that moves would leave out.
func TestImportTablesAreWhatsmeows(t *testing.T) {
	t.Parallel()
	s := open(t, newSQLite(t), "n1")
	var known []string
	for _, table := range importexport.Tables {
		known = append(known, table.Name)
		columns := column(t, s, "SELECT name FROM pragma_table_info('whatsmeow_"+table.Name+"')")
		key := column(t, s, "SELECT name FROM pragma_table_info('whatsmeow_"+table.Name+"') WHERE pk > 0 ORDER BY pk")
		flags := column(t, s, "SELECT name FROM pragma_table_info('whatsmeow_"+table.Name+"') WHERE lower(type) = 'boolean'")
		if table.Name == "message_secrets" { // the expiry is our own column, which other gateways don't have
			columns = slices.DeleteFunc(columns, func(name string) bool { return name == "expires_at" })
		}
		slices.Sort(columns)
		same := slices.Equal(columns, slices.Sorted(slices.Values(table.Columns)))
		if !same || !slices.Equal(key, table.Key) || !slices.Equal(flags, table.Flags) {
			t.Errorf("%s has columns %v, with key %v and flags %v", table.Name, columns, key, flags)
		}
	}
	for _, name := range column(t, s, "SELECT substr(name, 11) FROM sqlite_master WHERE type = 'table' AND name LIKE 'whatsmeow_%'") {
		if name != "version" && !slices.Contains(known, name) {
			t.Errorf("moves leave out whatsmeow's table %s", name)
		}
	}
}

// TestImportKeepsPairsOfOthers checks that an import adds to the LIDs that all accounts share and changes none, and that the account is
// shown the numbers that it brought and not those of others.
func TestImportKeepsPairsOfOthers(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := open(t, url, "n1"), deadline(t)
		_, other, _ := paired(t, s, 5, 1, "5491100000001")
		if err := other.LIDs.PutLIDMapping(ctx, lidNumber(1), phoneNumber(1)); err != nil {
			t.Fatal(err)
		}
		if err := other.LIDs.PutLIDMapping(ctx, lidNumber(4), phoneNumber(4)); err != nil {
			t.Fatal(err)
		}
		all, _ := readAll(t, s, importexport.Move{Cliente: 5, JID: *other.ID})
		me := types.JID{User: "5491100000002", Device: 1, Server: types.DefaultUserServer}
		device := all[0]
		device.Values = [][]any{slices.Clone(device.Values[0])}
		device.Values[0][0] = me.String()
		pairs := importexport.Rows{Table: importexport.LIDMap, Columns: []string{"pn", "lid"}, Values: [][]any{
			{phoneNumber(9).User, lidNumber(1).User}, {phoneNumber(2).User, lidNumber(2).User}, {phoneNumber(4).User, lidNumber(4).User},
		}}
		bring(t, s, importexport.Move{Cliente: 51, JID: me, Run: "r"}, []importexport.Rows{device, pairs})
		a, _ := own(t, s, 51, 10)
		imported, err := a.Container.Device(ctx)
		if err != nil {
			t.Fatal(err)
		}
		for n, want := range map[int]string{1: "", 2: phoneNumber(2).User, 4: phoneNumber(4).User} {
			if got := shown(t, imported, lidNumber(n)); got != want {
				t.Errorf("the imported account is shown %q behind LID %d, want %q", got, n, want)
			}
		}
		if got := shown(t, other, lidNumber(1)); got != phoneNumber(1).User {
			t.Errorf("the other account is shown %q", got)
		}
	})
}

// TestImportIntoAClienteInUse checks that an import doesn't take the place of a pairing or a deletion, and that a session which was stopped
// before it can't write any more.
func TestImportIntoAClienteInUse(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := open(t, url, "n1"), deadline(t)
		_, device, _ := paired(t, s, 5, 1, "5491100000001")
		all, _ := readAll(t, s, importexport.Move{Cliente: 5, JID: *device.ID})
		me := types.JID{User: "5491100000002", Device: 1, Server: types.DefaultUserServer}
		all[0].Values[0][0] = me.String()
		m := importexport.Move{Cliente: 51, JID: me, Run: "r"}

		a, hold := own(t, s, 51, 10)
		for _, former := range []string{"timers (cliente, chat, seconds, set_at)", "questions (cliente, chat, message, asked_at)"} {
			if _, err := s.DB.Exec(ctx, "INSERT INTO "+former+" VALUES (51, 'of another phone', 1, 1)"); err != nil {
				t.Fatal(err)
			}
		}
		a.Reporter.Tell(account.Snapshot{State: account.QRRequired})
		a.Reporter.Written(ctx)
		want := "cliente 51 is waiting for its QR code at node n1: stop it first (POST /session/stop)"
		if _, err := s.Importer.CheckImport(ctx, m); err == nil || err.Error() != want {
			t.Errorf("%v, want %s", err, want)
		}
		if err := a.Container.Desire(ctx, account.Deleted); err != nil {
			t.Fatal(err)
		}
		if _, err := s.Importer.CheckImport(ctx, m); err == nil || !strings.Contains(err.Error(), "being deleted") {
			t.Error(err)
		}
		if err := a.Container.Desire(ctx, account.Stopped); err != nil {
			t.Fatal(err)
		}
		bring(t, s, m, all[:1])
		for _, table := range []string{"timers", "questions"} {
			if left := column(t, s, "SELECT chat FROM "+table); len(left) > 0 {
				t.Errorf("%s: the chats of the former phone are left: %v", table, left)
			}
		}
		if err := a.Container.Desire(ctx, account.Running); err == nil || hold.Context().Err() == nil {
			t.Errorf("the former session goes on: %v", err)
		}
		if got, err := s.Accounts.Wanted(ctx, 51); err != nil || !slices.Equal(got, []ownership.Cliente{51}) {
			t.Errorf("%v, %v", got, err)
		}
	})
}

// TestEraseForgetsAnUnfinishedImport checks that the keys of an account go if its cliente is deleted before the import is complete.
func TestEraseForgetsAnUnfinishedImport(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := open(t, url, "n1"), deadline(t)
		_, device, _ := paired(t, s, 5, 1, "5491100000001")
		all, _ := readAll(t, s, importexport.Move{Cliente: 5, JID: *device.ID})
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
		a, hold := own(t, s, 51, 10)
		if err := a.Container.Desire(ctx, account.Deleted); err != nil {
			t.Fatal(err)
		}
		if err := s.Eraser.Erase(ctx, 51, hold.Token()); err != nil {
			t.Fatal(err)
		}
		clean(t, s)
		left := column(t, s, "SELECT jid FROM portings UNION ALL SELECT jid FROM whatsmeow_device ORDER BY 1")
		if !slices.Equal(left, []string{device.ID.String()}) {
			t.Errorf("%v are left", left)
		}
		if err := s.Importer.EndImport(ctx, m); err == nil {
			t.Error("the import goes on")
		}
	})
}

// TestUndoneExport checks that an account which comes back to its cliente ends the session that shows a QR code there.
func TestUndoneExport(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s, ctx := open(t, url, "n1"), deadline(t)
		a, device, _ := paired(t, s, 5, 1, "5491100000001")
		if err := a.Container.Desire(ctx, account.Stopped); err != nil {
			t.Fatal(err)
		}
		m := importexport.Move{Cliente: 5, JID: *device.ID, Place: "there", Run: "r"}
		if err := s.Exporter.BeginExport(ctx, m); err != nil {
			t.Fatal(err)
		}
		_, hold := own(t, s, 5, 10)
		if err := s.Exporter.UndoExport(ctx, m); err != nil {
			t.Fatal(err)
		}
		if fence, _, err := fence.Current(ctx, s.DB, 5); err != nil || !hold.Token().Less(fence.Token) {
			t.Errorf("the session goes on: %v, %v", fence, err)
		}
		if is, err := s.Accounts.Paired(ctx, 5); err != nil || !is {
			t.Errorf("the account is gone: %v", err)
		}
	})
}

// TestMovedFindsTheLatestDevice repeats an import of a phone whose former device had moved, too, and was logged out since.
func TestMovedFindsTheLatestDevice(t *testing.T) {
	t.Parallel()
	onBoth(t, func(t *testing.T, url string) {
		s := open(t, url, "n1")
		_, device, _ := paired(t, s, 5, 1, "5491100000001")
		all, _ := readAll(t, s, importexport.Move{Cliente: 5, JID: *device.ID})
		for number := range uint16(2) {
			me := types.JID{User: "5491100000002", Device: number + 1, Server: types.DefaultUserServer}
			all[0].Values[0][0] = me.String()
			m := importexport.Move{Cliente: 51, JID: me, Run: "r"}
			bring(t, s, m, all[:1])
			if found, _, err := s.Importer.Moved(deadline(t), me.User); err != nil || found.JID != me {
				t.Errorf("%v, %v, want %v", found.JID, err, me)
			}
			if _, err := s.DB.Exec(deadline(t), "UPDATE clientes SET jid = NULL, desired = 'stopped' WHERE cliente = 51"); err != nil {
				t.Fatal(err)
			}
		}
	})
}
