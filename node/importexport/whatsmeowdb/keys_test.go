package whatsmeowdb

import (
	"path/filepath"
	"testing"

	"go.mau.fi/whatsmeow/store/sqlstore"
)

// With DB_KEYS_URI, GOWA keeps an account's ratchets in the main database at first, and in a second one after a
// restart. Rows in the second database are newer, and the other rows are still valid.
func TestRatchetsInASecondDatabase(t *testing.T) {
	parallel(t)
	dir := t.TempDir()
	main, keys := "sqlite:"+filepath.Join(dir, "whatsapp.db"), "sqlite:"+filepath.Join(dir, "keys.db")
	c, db := open(t, main)
	fill(t, c, ana)
	keysStore, keysDB := open(t, keys)
	d, err := c.GetDevice(t.Context(), ana)
	if err != nil {
		t.Fatal(err)
	}
	d.Container = keysStore
	if err := keysStore.PutDevice(t.Context(), d); err != nil {
		t.Fatal(err)
	}
	second := sqlstore.NewSQLStore(keysStore, ana)
	for address, session := range map[string]string{"5491100000002:0": "newer", "5491100000003:0": "another"} {
		if err := second.PutSession(t.Context(), address, []byte(session)); err != nil {
			t.Fatal(err)
		}
	}
	_, _ = db.Close(), keysDB.Close()

	from := openSource(t, main, Options{Keys: keys})
	rows := rowsOf(t, from, ana)
	if s := rows["sessions"]; len(s) != 2 || string(s[0][2].([]byte)) != "newer" || string(s[1][2].([]byte)) != "another" {
		t.Errorf("sessions: %q", s)
	}
	if len(rows["device"]) != 1 || len(rows["pre_keys"]) != defaultPreKeys() || len(rows["sender_keys"]) != 1 {
		t.Errorf("%d devices, %d prekeys, %d sender keys", len(rows["device"]), len(rows["pre_keys"]), len(rows["sender_keys"]))
	}
	// The gateway ran again and has newer keys only in the second database. Retire must leave the account in both.
	keysStore, keysDB = open(t, keys)
	if err := sqlstore.NewSQLStore(keysStore, ana).PutSession(t.Context(), "5491100000002:0", []byte("newest")); err != nil {
		t.Fatal(err)
	}
	_ = keysDB.Close()
	wantError(t, "Retire", from.Retire(t.Context(), ana), "has run since the account was read")
	_ = from.Close()
	from = openSource(t, main, Options{Keys: keys})
	if s := rowsOf(t, from, ana)["sessions"]; len(s) != 2 || string(s[0][2].([]byte)) != "newest" {
		t.Errorf("sessions: %q", s)
	}
	if err := from.Retire(t.Context(), ana); err != nil {
		t.Fatal(err)
	}
	_ = from.Close()
	for _, url := range []string{main, keys} {
		if accounts, err := openSource(t, url, Options{}).Accounts(t.Context()); err != nil || len(accounts) > 0 {
			t.Errorf("%s still has %+v, %v", url, accounts, err)
		}
	}
}
