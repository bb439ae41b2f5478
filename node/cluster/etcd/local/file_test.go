package local

import (
	"bytes"
	"errors"
	"os"
	"strings"
	"testing"
)

// damages corrupt all pages except the two meta pages.
var damages = map[string]func(path string) error{
	"other content": func(path string) error {
		f, err := os.OpenFile(path, os.O_RDWR, 0)
		if err != nil {
			return err
		}
		defer f.Close()
		info, err := f.Stat()
		if err != nil {
			return err
		}
		first := 2 * os.Getpagesize()
		_, err = f.WriteAt(bytes.Repeat([]byte{0xff}, int(info.Size())-first), int64(first))
		return err
	},
	"unreadable": func(path string) error { return os.Truncate(path, int64(2*os.Getpagesize())) },
}

// If the file is damaged while the node runs, one change fails, and the next one starts a new file.
func TestDamageWhileRunningFailsOneWrite(t *testing.T) {
	for name, damage := range damages {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			a := openAuthority(t, dir)
			put(t, a, "a")
			for range 2 {
				if err := damage(database(dir)); err != nil {
					t.Fatal(err)
				}
				if _, err := a.Put(testContext(t), "lost", ""); err == nil || !strings.Contains(err.Error(), dir) {
					t.Errorf("got %v", err)
				}
				acked := []created{{key: "b", revision: put(t, a, "b")}}
				wantAll(t, "before the restart", a, acked)
				a.Close()
				a = openAuthority(t, dir)
				wantAll(t, "after the restart", a, acked)
				if _, err := a.Delete(testContext(t), "b"); err != nil {
					t.Fatal(err)
				}
			}
			if err := damage(database(dir)); err != nil {
				t.Fatal(err)
			}
			_, _ = a.Put(testContext(t), "lost", "")
			a.Close() // must not hang
		})
	}
}

// Each start with a damaged file returns an error that describes the remedy.
func TestDamagedFileFailsOpen(t *testing.T) {
	for name, damage := range damages {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			a := openAuthority(t, dir)
			put(t, a, "a")
			a.Close()
			if err := damage(database(dir)); err != nil {
				t.Fatal(err)
			}
			for range 2 {
				_, err := Open(testContext(t), Config{Dir: dir, Log: quiet})
				if err == nil || errors.Is(err, ErrDirInUse) || !strings.Contains(err.Error(), dir) || !strings.Contains(err.Error(), "move") {
					t.Errorf("got %v", err)
				}
			}
			if err := os.Rename(dir, dir+".damaged"); err != nil {
				t.Fatal(err)
			}
			put(t, openAuthority(t, dir), "a")
		})
	}
}
