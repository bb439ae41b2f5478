package store_test

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"session-manager/bench/testkit/testbin"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/dump"
	"session-manager/node/store/storetest"
)

// TestCounterAdvancesWhenDue checks that the counter advances at most once per interval, also after the clock was set
// back.
func TestCounterAdvancesWhenDue(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.OpenBootstrapped(t, url), storetest.Context(t)
		for step, want := range []int64{1, 0, 2, 0, 3, 0} {
			if n, err := s.Identity.AdvanceCounter(ctx); err != nil || n != want {
				t.Errorf("step %d: %d, %v; want %d", step, n, err, want)
			}
			if want == 0 {
				shift := map[int]string{1: "- 10001000", 3: "+ 3600000000"}[step] // SQLite's clock has millisecond resolution
				if _, err := s.DB.Exec(ctx, "UPDATE birth SET advanced_at = advanced_at "+shift); err != nil {
					t.Fatal(err)
				}
			}
		}
		if c := storetest.ReadIdentity(t, s).Copy; c.Counter != 3 || c.At.IsZero() || c.Backup != "" {
			t.Errorf("got %+v", c)
		}
	})
}

// TestAcceptedBackupHasNoOldKeys checks that accepting a backup drops every key that may have been used since it was
// made. Accounts stay linked, and sessions that are still running can't write old keys back.
func TestAcceptedBackupHasNoOldKeys(t *testing.T) {
	t.Parallel()
	storetest.OnUpgraded(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n2"), storetest.Context(t)
		running, _ := storetest.Acquire(t, s, 5, 21)
		device, err := running.Container.Device(ctx)
		if err != nil {
			t.Fatal(err)
		}
		keys, err := device.PreKeys.GetOrGenPreKeys(ctx, 5)
		if err != nil {
			t.Fatal(err)
		}
		if err := device.PreKeys.MarkPreKeysAsUploaded(ctx, keys[3].KeyID); err != nil {
			t.Fatal(err)
		}
		id, err := s.Backups.AcceptBackup(ctx, dump.AcceptOptions{})
		if err != nil || id.Generation != 3 { // the upgrade has started generation 2
			t.Fatalf("got %+v, %v", id, err)
		}
		if err := device.Sessions.PutSession(ctx, "them:1", []byte("old")); !errors.Is(err, ownership.ErrFenced) {
			t.Errorf("a write of a running session returned %v, want ErrFenced", err)
		}
		if b := storetest.ReadIdentity(t, s); b.Copy.Backup != ownership.BackupAccepted || b.Bootstrapped {
			t.Errorf("got %+v", b)
		}
		for range 2 { // two nodes start
			if err := s.Identity.BindBackup(ctx, 7, 99); err != nil {
				t.Fatal(err)
			}
		}
		if b := storetest.ReadIdentity(t, s); b.Copy.Backup != "" || b.Copy.Counter != 99 || b.Identity.Generation != 8 || b.Bootstrapped {
			t.Errorf("got %+v", b)
		}

		a, _ := storetest.AcquireWithToken(t, s, 5, ownership.Token{Generation: 8, Revision: 1})
		if device, err = a.Container.Device(ctx); err != nil || device.ID.User != "5491100000001" {
			t.Fatalf("device %+v, %v", device, err)
		}
		ratchet, err1 := device.Sessions.GetSession(ctx, "them:2")
		sender, err2 := device.SenderKeys.GetSenderKey(ctx, "1203@g.us", "them:1")
		kept, err3 := device.PreKeys.GetPreKey(ctx, keys[3].KeyID)
		dropped, err4 := device.PreKeys.GetPreKey(ctx, keys[4].KeyID)
		next, err5 := device.PreKeys.GenOnePreKey(ctx)
		if err := errors.Join(err1, err2, err3, err4, err5); err != nil {
			t.Fatal(err)
		}
		if ratchet != nil || sender != nil || kept == nil || dropped != nil || next.KeyID <= keys[4].KeyID+dump.SkippedPreKeys {
			t.Errorf("ratchet %q, sender key %q, prekeys %v, %v, next %d", ratchet, sender, kept, dropped, next.KeyID)
		}
		if n := storetest.Column(t, s, "SELECT count(*) FROM whatsmeow_sessions"); !slices.Equal(n, []string{"0"}) {
			t.Errorf("%s ratchets are left, want 0", n)
		}
	})
}

// TestBackupIsMarked checks that a backup has all data and is recognized as a backup. On a single machine, etcd's data
// may be just as old, so comparing the two isn't enough.
func TestBackupIsMarked(t *testing.T) {
	t.Parallel()
	storetest.OnUpgraded(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n2"), storetest.Context(t)
		setLabel(t, s, 5, "Shop")
		file := filepath.Join(t.TempDir(), "it's a backup")
		restored := "sqlite:" + file
		if s.DB.Kind() == "postgres" {
			restored = storetest.EmptyPostgres(t)
			dumpAndRestore(ctx, t, s, file, restored)
		} else if err := s.Backups.Backup(ctx, file); err != nil {
			t.Fatal(err)
		}
		if info, err := os.Stat(file); err != nil || s.DB.Kind() == "sqlite" && info.Mode().Perm() != 0o600 {
			t.Errorf("got %v, %v", info, err)
		}
		if err := s.Backups.Backup(ctx, file); err == nil || !strings.Contains(err.Error(), "choose a new file name") {
			t.Errorf("a second backup to the same file: %v", err)
		}
		b := storetest.Open(t, restored, "n3")
		if got, want := storetest.ReadIdentity(t, b), storetest.ReadIdentity(t, s); got.Copy.Backup != ownership.BackupMade ||
			got.Identity != want.Identity ||
			want.Copy.Backup != "" {
			t.Errorf("the backup has %+v, the store %+v", got, want)
		}
		checkLabel(t, b, 5, "Shop")
		a, _ := storetest.Acquire(t, b, 5, 21)
		checkDevice(ctx, t, a)
	})
}

// dumpAndRestore runs the command that DumpCommand returns, and restores the dump into another database.
func dumpAndRestore(ctx context.Context, t *testing.T, s *store.Store, file, into string) {
	t.Helper()
	testbin.Require(t, "pg_dump", "postgres")
	testbin.Require(t, "psql", "postgres")

	command, err := s.Backups.DumpCommand(ctx, file)
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []*exec.Cmd{
		exec.CommandContext(ctx, "sh", "-c", command),
		exec.CommandContext(ctx, "psql", "--quiet", "--set=ON_ERROR_STOP=1", "--single-transaction", "--file="+file, into),
	} {
		if out, err := c.CombinedOutput(); err != nil {
			t.Fatalf("%s: %v\n%s", c, err, out)
		}
	}
}

func TestLateConfirmationDoesNotCoverANewGeneration(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.OpenBootstrapped(t, url), storetest.Context(t)
		id, err := s.Identity.NewGeneration(ctx)
		storetest.Must(t, errors.Join(err, s.Identity.MarkBootstrapped(ctx, id.Generation-1)))

		if storetest.ReadIdentity(t, s).Bootstrapped {
			t.Error("the new generation counts as confirmed, so nodes would take etcd for an old copy")
		}
	})
}
