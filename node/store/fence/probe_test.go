package fence_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/store/storetest"
)

// TestRecoveryWakesWaitingAccounts checks that when a full database has space again, the first account that notices
// wakes all others, and that none wakes earlier.
func TestRecoveryWakesWaitingAccounts(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		ctx := storetest.Context(t)
		s := storetest.Open(t, url, "n1")
		first, _ := storetest.Acquire(t, s, 5, 10)
		second, _ := storetest.Acquire(t, s, 6, 11)
		if err := first.Guard.CheckWritable(ctx); err != nil {
			t.Fatal(err)
		}
		recovered := second.Guard.Recovered()
		do := func(statement string) {
			t.Helper()
			if _, err := s.DB.Exec(ctx, statement); err != nil {
				t.Fatal(err)
			}
		}
		do("ALTER TABLE probes RENAME TO elsewhere") // has the effect of a full disk
		s.Probe.Invalidate()
		if err := second.Guard.CheckWritable(ctx); !errors.Is(err, account.ErrStoreUnavailable) {
			t.Fatalf("without space: got %v, want ErrStoreUnavailable", err)
		}
		do("ALTER TABLE elsewhere RENAME TO probes")
		select {
		case <-recovered:
			t.Fatal("recovery was signaled before a probe succeeded")
		default:
		}
		testwait.Eventually(t, "the cached failure to expire", func() bool { return first.Guard.CheckWritable(ctx) == nil })
		select {
		case <-recovered:
		default:
			t.Error("recovery was not signaled")
		}
	})
}

// TestFullDatabaseIsNotRecovered checks that a full database fails the probe. Such a database keeps accepting in-place
// updates while it rejects inserts.
func TestFullDatabaseIsNotRecovered(t *testing.T) {
	t.Parallel()
	s, ctx := storetest.Open(t, storetest.NewSQLite(t), "n1"), storetest.Context(t)
	a, _, _ := storetest.PairedAccount(t, s, 5, 10, "5491100000001")
	if err := a.Guard.CheckWritable(ctx); err != nil {
		t.Fatal(err)
	}
	// max_page_count gives SQLite a real "disk full" error, once the free pages are used up.
	if _, err := s.DB.RawDB.Exec("VACUUM"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.DB.RawDB.Exec("PRAGMA max_page_count = 1"); err != nil {
		t.Fatal(err)
	}
	if _, err := s.DB.RawDB.Exec("UPDATE clientes SET created_at = created_at"); err != nil {
		t.Fatalf("an update in place: %v", err)
	}
	s.Probe.Invalidate()
	if err := a.Guard.CheckWritable(ctx); !errors.Is(err, account.ErrStoreUnavailable) {
		t.Errorf("a full database: got %v, want ErrStoreUnavailable", err)
	}
	if _, err := s.DB.RawDB.Exec("PRAGMA max_page_count = 1000000"); err != nil {
		t.Fatal(err)
	}
	s.Probe.Invalidate()
	if err := a.Guard.CheckWritable(ctx); err != nil {
		t.Errorf("with space again: %v", err)
	}
	if n := storetest.Column(t, s, "SELECT count(*) FROM probes"); n[0] != "0" {
		t.Error("the probe's row was not deleted")
	}
}

func TestProbeFailsOnlyOnLocksThatBlockMessages(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, storetest.NewPostgres(t), "n1")
	ctx := storetest.Context(t)

	for lock, want := range map[string]string{
		"events IN SHARE MODE":                  "locked the table events", // CREATE INDEX
		"events IN SHARE UPDATE EXCLUSIVE MODE": "<nil>",                   // VACUUM, and CREATE INDEX CONCURRENTLY
		"opt_outs IN SHARE MODE":                "<nil>",
	} {
		admin, err := s.DB.RawDB.BeginTx(ctx, nil)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := admin.Exec("SET LOCAL idle_in_transaction_session_timeout = 0; LOCK TABLE " + lock); err != nil {
			t.Fatal(err)
		}

		s.Probe.Invalidate()
		if err := errors.Join(s.Probe.CheckSpace(ctx), admin.Rollback()); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %s", lock, err, want)
		}
	}
}
