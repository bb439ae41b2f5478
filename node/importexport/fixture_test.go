package importexport_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types"
	"go.uber.org/goleak"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/account"
	"session-manager/node/importexport"
	"session-manager/node/ownership"
	"session-manager/node/store"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var ana = types.JID{User: "5491100000051", Device: 1, Server: types.DefaultUserServer}

// emptyDB returns the file of a migrated, empty store. It is built once, because the migrations take longer than a
// test.
var emptyDB = sync.OnceValues(func() ([]byte, error) {
	dir, err := os.MkdirTemp("", "")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	file := filepath.Join(dir, "store.db")
	s, err := store.Open(context.Background(), store.Config{URL: "sqlite:" + file, Log: slog.New(slog.DiscardHandler)})
	if err == nil {
		err = s.Close()
	}
	if err != nil {
		return nil, err
	}
	return os.ReadFile(file)
})

func openStore(t *testing.T) *store.Store {
	t.Helper()
	file := filepath.Join(t.TempDir(), "store.db")
	content, err := emptyDB()
	if err == nil {
		err = os.WriteFile(file, content, 0o600)
	}
	if err != nil {
		t.Fatal(err)
	}
	s, err := store.Open(t.Context(), store.Config{URL: "sqlite:" + file,
		Process: ownership.Process{Node: "n1", Incarnation: "of-n1"}, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Close() })
	return s
}

// accountRows returns the rows of an account, with enough contacts for two batches and a ratchet at the given step.
func accountRows(jid types.JID, steps int) []importexport.Rows {
	key := func(n int) []byte { return bytes.Repeat([]byte{1}, n) }
	device := importexport.Rows{Table: "device", Columns: []string{"jid", "lid", "registration_id", "noise_key",
		"identity_key", "signed_pre_key",
		"signed_pre_key_id", "signed_pre_key_sig", "adv_key", "adv_details", "adv_account_sig", "adv_account_sig_key", "adv_device_sig"},
		Values: [][]any{{jid.String(), "900@lid", int64(1), key(32), key(32), key(32),
			int64(1), key(64), key(32), key(1), key(64), key(32), key(64)}}}
	contacts := importexport.Rows{Table: "contacts", Columns: []string{"our_jid", "their_jid", "full_name"}}
	for i := range importexport.MaxBatchRows + 1 {
		contacts.Values = append(contacts.Values, []any{jid.String(), fmt.Sprintf("%d@s.whatsapp.net", i), "somebody"})
	}
	return []importexport.Rows{
		device, contacts,
		{Table: "pre_keys", Columns: []string{"jid", "key_id", "key", "uploaded"}, Values: [][]any{{jid.String(), int64(7), key(32), true}}},
		{Table: "sessions", Columns: []string{"our_jid", "their_id", "session"}, Values: [][]any{{jid.String(), "them:1", []byte{byte(steps)}}}},
		{Table: importexport.LIDMap, Columns: []string{"lid", "pn"}, Values: [][]any{{"901", "5491100000009"}}},
	}
}

// ratchet returns the step of the account's ratchet in rows, or -1 if there is none.
func ratchet(rows []importexport.Rows) int {
	for _, r := range rows {
		if r.Table == "sessions" {
			return int(r.Values[0][len(r.Values[0])-1].([]byte)[0])
		}
	}
	return -1
}

// gateway is an in-memory gateway that serves as a source and as a destination.
type gateway struct {
	rows    []importexport.Rows // nil if there is no account
	retired bool
	keeps   bool // the rows of a retired account can still be read, as with Baileys
}

func (g *gateway) Close() error { return nil }

// runs reports whether the gateway would run the account if it were started.
func (g *gateway) runs() bool { return g.rows != nil && !g.retired }

func (g *gateway) Accounts(context.Context) ([]importexport.Account, error) {
	if g.rows == nil {
		return nil, nil
	}
	return []importexport.Account{{JID: ana, PreKeys: 1, Retired: g.retired}}, nil
}

func (g *gateway) Read(_ context.Context, _ types.JID, put func(importexport.Rows) error) error {
	if g.rows == nil {
		return errors.New("the account is not there")
	}
	for _, rows := range g.rows {
		if err := put(rows); err != nil {
			return err
		}
	}
	return nil
}

func (g *gateway) Retire(context.Context, types.JID) error {
	if g.retired = true; !g.keeps {
		g.rows = nil
	}
	return nil
}

func (g *gateway) Has(context.Context, types.JID) (bool, error) { return g.runs(), nil }

func (g *gateway) Put(_ context.Context, _ types.JID, read func(put func(importexport.Rows) error) error) error {
	var rows []importexport.Rows
	err := read(func(r importexport.Rows) error { rows = append(rows, r); return nil })
	if err == nil {
		g.rows = rows
	}
	return err
}

// runsHere reports whether a node would start the account.
func runsHere(t *testing.T, s *store.Store) bool {
	t.Helper()
	wanted, _, err := s.Accounts.ScanNeedingOwner(t.Context(), 0, 1000)
	if err != nil {
		t.Fatal(err)
	}
	return len(wanted) > 0
}

// stop acquires the account like a node, and stops it like the stop command.
func stop(t *testing.T, s *store.Store, c ownership.Cliente, revision int64) {
	t.Helper()
	token := ownership.Token{Generation: 1, Revision: revision}
	if _, _, err := s.Fences.Raise(t.Context(), c, token, []string{""}); err != nil {
		t.Fatal(err)
	}
	hold := ownership.NewHold(context.Background(), c, token, ownership.NewLease(1, time.Now(), time.Hour, time.Second))
	defer hold.End(ownership.ErrReleased)
	a := s.Account(hold, nil)
	if err := a.Container.SetDesired(t.Context(), account.Stopped); err != nil {
		t.Fatal(err)
	}
	a.Reporter.SaveSnapshot(account.Snapshot{State: account.NotInitialized, Stopped: true})
	a.Reporter.FlushSnapshots(t.Context())
	a.Guard.Quiesce()
}

// crashPoint simulates a crash at one of the calls of a move, either before the call takes effect or right after.
type crashPoint struct {
	left    int
	after   bool
	crashed bool
}

var errCrashed = errors.New("simulated crash")

func (l *crashPoint) call(do func() error) error {
	if l.crashed {
		return errCrashed
	}
	l.crashed = l.left == 0
	l.left--
	if l.crashed && !l.after {
		return errCrashed
	}
	err := do()
	if l.crashed {
		return errCrashed
	}
	return err
}

// crashTestRows returns Ana's rows for tests that repeat a move once per step. Writing the contacts takes most of their time, so only
// TEST_ALL=1 includes all of them.
func crashTestRows(steps int) []importexport.Rows {
	rows := accountRows(ana, steps)
	for i := range rows {
		if rows[i].Table == "contacts" && !testbin.All() {
			rows[i].Values = rows[i].Values[:3]
		}
	}
	return rows
}
