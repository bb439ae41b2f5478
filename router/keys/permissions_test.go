package keys

import (
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// An edit, even by root, keeps the file's owner and mode. A node that lost read access would miss revocations.
func TestEditKeepsOwnerAndMode(t *testing.T) {
	path := filepath.Join(t.TempDir(), "keys")
	if _, err := Create(path, "a", true, nil); err != nil {
		t.Fatal(err)
	}
	owner := os.Geteuid()
	if owner == 0 {
		owner = 61184
	}
	if err := os.Chown(path, owner, -1); err != nil {
		t.Fatal(err)
	}
	if err := os.Chmod(path, 0o640); err != nil {
		t.Fatal(err)
	}
	if err := Revoke(path, "a"); err != nil {
		t.Fatal(err)
	}
	info, err := os.Stat(path)
	if err != nil {
		t.Fatal(err)
	}
	if uid := int(info.Sys().(*syscall.Stat_t).Uid); uid != owner || info.Mode().Perm() != 0o640 {
		t.Errorf("got owner %d and mode %04o, want %d and 0640", uid, info.Mode().Perm(), owner)
	}
}
