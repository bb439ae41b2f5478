package app

import (
	"errors"
	"fmt"
	"os"
	"syscall"
	"testing"

	"session-manager/node/store/migrations"
)

func TestRule14DataDirectoryIsLockedUntilClosed(t *testing.T) {
	path := t.TempDir()
	first, err := openDataDir(path)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := openDataDir(path); err == nil {
		t.Fatal("opened a data directory that is locked")
	}
	if err := first.Close(); err != nil {
		t.Fatal(err)
	}
	second, err := openDataDir(path)
	if err != nil {
		t.Fatal(err)
	}
	defer second.Close()
}

// The usual advice, to stop the other process, would start the upgrade before there is a backup.
func TestDataDirectoryOfAnOldNodeGivesTheUpgradeProcedure(t *testing.T) {
	old, err := openDataDir(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer old.Close()

	users, err := os.Create(old.file("store.db.users"))
	if err != nil {
		t.Fatal(err)
	}
	defer users.Close()
	if _, err := openDataDir(old.path); !errors.Is(err, errDataInUse) {
		t.Errorf("with a leftover file: got %v, want errDataInUse", err)
	}

	if err := syscall.Flock(int(users.Fd()), syscall.LOCK_SH); err != nil {
		t.Fatal(err)
	}
	if _, err := openDataDir(old.path); !errors.Is(err, migrations.ErrOldNodes) || !isTemporary(err) {
		t.Errorf("got %v, want ErrOldNodes as a temporary error", err)
	}
}

func TestRule14RestartRemembersPastIncarnations(t *testing.T) {
	path := t.TempDir()
	for n := range maxPastIncarnations + 2 {
		d, err := openDataDir(path)
		if err != nil {
			t.Fatal(err)
		}
		name := fmt.Sprintf("life-%d", n)
		if d.WasMine(name) {
			t.Errorf("%s is listed as past before it started", name)
		}
		if n > 0 && !d.WasMine(fmt.Sprintf("life-%d", n-1)) {
			t.Errorf("the incarnation before %s was forgotten", name)
		}
		if err := d.Remember(name); err != nil {
			t.Fatal(err)
		}
		if err := d.Close(); err != nil {
			t.Fatal(err)
		}
	}
}
