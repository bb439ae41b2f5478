package app

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"syscall"

	"session-manager/node/store/migrations"
)

// maxPastIncarnations is how many incarnations a data directory remembers. One is not enough, because a process may die
// after recording its incarnation and before other nodes have seen it.
const maxPastIncarnations = 8

// errDataInUse means that another process uses the data directory.
var errDataInUse = errors.New("in use by another process: stop that process or pass a different --data")

// dataDir is the node's data directory, locked against other processes. Holding the lock proves that the processes
// listed by PastIncarnations have exited (rule 14).
type dataDir struct {
	path string
	lock *os.File
	past []string // incarnations, newest first
}

func openDataDir(path string) (*dataDir, error) {
	if err := os.MkdirAll(path, 0o700); err != nil {
		return nil, fmt.Errorf("data directory: %w", err)
	}
	lock, err := os.OpenFile(filepath.Join(path, "lock"), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("data directory: %w", err)
	}
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		_ = lock.Close()
		if errors.Is(err, syscall.EWOULDBLOCK) {
			return nil, cmp.Or(migrations.CheckFile(filepath.Join(path, "store.db")), fmt.Errorf("data directory %s is %w", path, errDataInUse))
		}
		return nil, fmt.Errorf("lock data directory %s: %w", path, err)
	}
	d := &dataDir{path: path, lock: lock}
	if text, err := os.ReadFile(d.file("incarnations")); err == nil {
		d.past = strings.Fields(string(text))
	} else if !errors.Is(err, os.ErrNotExist) {
		_ = lock.Close()
		return nil, fmt.Errorf("data directory: %w", err)
	}
	return d, nil
}

func (d *dataDir) file(name string) string { return filepath.Join(d.path, name) }

// PastIncarnations returns the most recent incarnations that used this directory. All of them have exited.
func (d *dataDir) PastIncarnations() []string { return d.past }

// WasMine reports whether incarnation is one of the past incarnations.
func (d *dataDir) WasMine(incarnation string) bool { return slices.Contains(d.past, incarnation) }

// Remember records an incarnation. It must be called before any other node can learn of the incarnation.
func (d *dataDir) Remember(incarnation string) error {
	names := append([]string{incarnation}, d.past...)
	names = names[:min(len(names), maxPastIncarnations)]
	return d.write("incarnations", []byte(strings.Join(names, "\n")+"\n"))
}

// write replaces a file atomically.
func (d *dataDir) write(name string, content []byte) error {
	temporary := d.file(name + ".new")
	if err := os.WriteFile(temporary, content, 0o600); err != nil {
		return fmt.Errorf("data directory: %w", err)
	}
	if err := os.Rename(temporary, d.file(name)); err != nil {
		return fmt.Errorf("data directory: %w", err)
	}
	return nil
}

func (d *dataDir) Close() error { return d.lock.Close() }
