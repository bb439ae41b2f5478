package app

import (
	"fmt"
	"testing"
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
