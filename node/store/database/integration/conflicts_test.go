package integration_test

import (
	"bytes"
	"context"
	"errors"
	"testing"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/ownership"
	"session-manager/node/store/storetest"
)

func TestDefaultIsolationLevelIsOverridden(t *testing.T) {
	t.Parallel()
	for _, level := range []string{"serializable", "repeatable read"} {
		t.Run(level, func(t *testing.T) {
			t.Parallel()
			url := storetest.NewPostgres(t)
			s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
			if _, err := s.DB.RawDB.ExecContext(ctx, `DO $$ BEGIN EXECUTE format('ALTER DATABASE %I SET default_transaction_isolation = '`+
				`'`+level+`''', current_database()); END $$`); err != nil {
				t.Fatal(err)
			}
			s = storetest.Open(t, url, "n2") // new connections get the new default
			if got := storetest.Column(t, s, "SHOW transaction_isolation"); got[0] != "read committed" {
				t.Errorf("a single statement runs as %s, want read committed", got)
			}
			tx, err := s.DB.RawDB.BeginTx(ctx, nil)
			if err != nil {
				t.Fatal(err)
			}
			defer tx.Rollback()
			var got string
			if err := tx.QueryRowContext(ctx, "SHOW transaction_isolation").Scan(&got); err != nil || got != "read committed" {
				t.Errorf("a transaction runs as %s, want read committed: %v", got, err)
			}
		})
	}
}

// TestConflictingTransactionIsRetried checks that a transaction that a deadlock aborts is retried without reporting a
// failure. That includes decryptions.
func TestConflictingTransactionIsRetried(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, storetest.NewPostgres(t), "n1")
	a, device, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
	ctx := a.Guard.OnFailure(storetest.Context(t), func(err error) { t.Errorf("unexpected failure callback: %v", err) })
	deadlock := func(ctx context.Context) error {
		_, err := s.DB.Exec(ctx, "DO $$ BEGIN RAISE 'on purpose' USING ERRCODE = '40P01'; END $$")
		return err
	}
	attempts := 0
	err := a.Guard.Transact(ctx, func(ctx context.Context) error {
		if attempts++; attempts < 3 {
			return deadlock(ctx)
		}
		return nil
	})
	if err != nil || attempts != 3 {
		t.Errorf("%d tries, %v", attempts, err)
	}
	attempts = 0
	jid := types.NewJID("5491100000009", types.DefaultUserServer)
	err = device.EventBuffer.DoDecryptionTxn(ctx, func(ctx context.Context) error {
		attempts++
		if err := device.Sessions.PutSession(ctx, "them:1", []byte{byte(attempts)}); err != nil {
			return err
		}
		if attempts == 2 || attempts == 3 { // the first attempt has no transaction; storing the name restarts it with one
			_ = a.Guard.Fail(ctx, deadlock(ctx)) // whatsmeow ignores some errors
		}
		if attempts < 4 {
			_, _, err := device.Contacts.PutPushName(ctx, jid, "Eva")
			return err
		}
		return nil
	})
	if err != nil || attempts != 4 {
		t.Errorf("%d decryptions, %v", attempts, err)
	}
	if ratchet, err := device.Sessions.GetSession(ctx, "them:1"); err != nil || !bytes.Equal(ratchet, []byte{4}) {
		t.Errorf("ratchet %v, %v", ratchet, err)
	}
}

func TestConflictingStatementIsRetried(t *testing.T) {
	t.Parallel()
	s, ctx := storetest.Open(t, storetest.NewPostgres(t), "n1"), storetest.Context(t)
	a, _, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
	for _, query := range []string{
		"CREATE SEQUENCE tries",
		`CREATE FUNCTION lose() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN
			IF nextval('tries') % 3 <> 0 THEN RAISE 'on purpose' USING ERRCODE = '40001'; END IF; RETURN NEW; END $$`,
		"CREATE TRIGGER lose BEFORE UPDATE ON clientes FOR EACH ROW EXECUTE FUNCTION lose()",
	} {
		if _, err := s.DB.RawDB.ExecContext(ctx, query); err != nil {
			t.Fatal(err)
		}
	}
	if err := a.Guard.CheckWritable(a.Guard.OnFailure(ctx, func(err error) { t.Errorf("unexpected failure callback: %v", err) })); err != nil {
		t.Error(err)
	}
	if hold := a.Guard.Hold; hold.Check(time.Now()) != nil || errors.Is(hold.Context().Err(), ownership.ErrFenced) {
		t.Error("the hold has ended")
	}
}
