package whatsmeowdb

import (
	"context"
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/uuid"
	_ "github.com/jackc/pgx/v5/stdlib" // registers the driver
	"go.mau.fi/whatsmeow/proto/waAdv"
	"go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/store/sqlstore"
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/importexport"
)

// SQLite settings that gateways use.
const (
	withoutWAL = "?_pragma=foreign_keys(1)&_pragma=busy_timeout(5000)&_pragma=synchronous(OFF)"
	withWAL    = withoutWAL + "&_pragma=journal_mode(WAL)"
)

// ana is the account that most tests move.
var ana = types.NewADJID("5491100000051", 0, 1)

// open opens a database the way a gateway does.
func open(t *testing.T, url string) (*sqlstore.Container, *sql.DB) {
	t.Helper()
	dialect, driver := "postgres", "pgx"
	if file, ok := strings.CutPrefix(url, "sqlite:"); ok {
		dialect, driver, url = "sqlite", "sqlite", "file:"+file
		if !strings.Contains(file, "?") {
			url += withWAL
		}
	}
	db, err := sql.Open(driver, url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	c := sqlstore.NewWithDB(db, dialect, nil)
	if err := c.Upgrade(t.Context()); err != nil {
		t.Fatal(err)
	}
	return c, db
}

// manyPreKeys is enough pre-keys for two batches of rows.
const manyPreKeys = importexport.MaxBatchRows + 100

// defaultPreKeys returns how many pre-keys fill stores. Generating and copying them dominates the time of a test, so there are many only
// with TEST_ALL=1.
func defaultPreKeys() int {
	if testbin.All() {
		return manyPreKeys
	}
	return 6
}

// fill stores an account with rows in each table.
func fill(t *testing.T, c *sqlstore.Container, jid types.JID) *store.Device {
	t.Helper()
	return fillWithPreKeys(t, c, jid, defaultPreKeys())
}

// fillWithPreKeys is fill with a given number of pre-keys, of which two thirds are marked as uploaded.
func fillWithPreKeys(t *testing.T, c *sqlstore.Container, jid types.JID, preKeys int) *store.Device {
	t.Helper()
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	ctx, d := t.Context(), c.NewDevice()
	d.ID, d.LID, d.PushName, d.FacebookUUID = &jid, types.NewADJID(jid.User+"9", 1, 1), "Ana "+jid.User, uuid.New()
	d.Account = &waAdv.ADVSignedDeviceIdentity{Details: []byte{1}, AccountSignature: make([]byte, 64),
		AccountSignatureKey: make([]byte, 32), DeviceSignature: make([]byte, 64)}
	must(d.Save(ctx))
	const friend = "5491100000002:0"
	contact := types.NewJID("5491100000002", types.DefaultUserServer)
	_, err := d.PreKeys.GetOrGenPreKeys(ctx, uint32(preKeys))
	must(err)
	must(d.PreKeys.MarkPreKeysAsUploaded(ctx, uint32(preKeys*2/3)))
	must(d.Sessions.PutSession(ctx, friend, []byte{1, 0, 255}))
	must(d.Identities.PutIdentity(ctx, friend, [32]byte{7}))
	must(d.SenderKeys.PutSenderKey(ctx, "1@g.us", friend, []byte{2}))
	must(d.AppStateKeys.PutAppStateSyncKey(ctx, []byte{0, 1}, store.AppStateSyncKey{Data: []byte{3}, Fingerprint: []byte{}, Timestamp: 4}))
	must(d.AppState.PutAppStateVersion(ctx, "regular", 5, [128]byte{6}))
	must(d.AppState.PutAppStateMutationMACs(ctx, "regular", 5,
		[]store.AppStateMutationMAC{{IndexMAC: make([]byte, 32), ValueMAC: make([]byte, 32)}}))
	must(d.Contacts.PutContactName(ctx, contact, "Beto 👋", "Beto"))
	must(d.ChatSettings.PutArchived(ctx, contact, true))
	must(d.MsgSecrets.PutMessageSecret(ctx, contact, contact, "3A", []byte{8}))
	must(d.PrivacyTokens.PutPrivacyTokens(ctx, store.PrivacyToken{User: contact, Token: []byte{9}, Timestamp: time.Now()}))
	must(d.NCTSalt.PutNCTSalt(ctx, []byte{10}))
	must(d.LIDs.PutLIDMapping(ctx, types.NewJID("77", types.HiddenUserServer), contact))
	must(d.EventBuffer.PutBufferedEvent(ctx, [32]byte{11}, []byte{}, time.Now()))
	must(d.EventBuffer.AddOutgoingEvent(ctx, contact, "3B", "fb", []byte{12}))
	return d
}

// openSource opens a database to read accounts.
func openSource(t *testing.T, url string, o Options) importexport.Source {
	t.Helper()
	s, err := Open(t.Context(), url, o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// rowsOf returns the rows that a source reads, by table, and checks the order and size of the batches.
func rowsOf(t *testing.T, s importexport.Source, jid types.JID) map[string][][]any {
	t.Helper()
	all := make(map[string][][]any)
	err := s.Read(t.Context(), jid, func(r importexport.Rows) error {
		if len(all) == 0 && r.Table != "device" {
			t.Errorf("the first table is %s", r.Table)
		}
		if len(r.Values) == 0 || len(r.Values) > importexport.MaxBatchRows {
			t.Errorf("%s: %d rows at a time", r.Table, len(r.Values))
		}
		all[r.Table] = append(all[r.Table], r.Values...)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	for _, rows := range all {
		slices.SortFunc(rows, func(a, b []any) int { return strings.Compare(fmt.Sprint(a), fmt.Sprint(b)) })
	}
	return all
}

// storeIn copies an account from a source to another gateway's database.
func storeIn(t *testing.T, url string, jid types.JID, from importexport.Source) error {
	t.Helper()
	d, err := OpenDestination(t.Context(), url)
	if err != nil {
		return err
	}
	defer d.Close()
	return d.Put(t.Context(), jid, rowsFrom(t.Context(), from, jid))
}

func rowsFrom(ctx context.Context, from importexport.Source, jid types.JID) func(put func(importexport.Rows) error) error {
	return func(put func(importexport.Rows) error) error { return from.Read(ctx, jid, put) }
}

func ignore(importexport.Rows) error { return nil }

func noRows(func(importexport.Rows) error) error { return nil }
