package local

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
)

// ErrDirInUse means that another process uses the directory.
var ErrDirInUse = errors.New("directory is in use by another process: stop it first")

// lockDir creates the directory and locks it until the file is closed. An etcd server doesn't take our lock, so lockDir also checks the one
// on its database.
func lockDir(dir string) (*os.File, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	lock, err := lockFile(filepath.Join(dir, "lock"), os.O_CREATE)
	if err != nil {
		return nil, err
	}
	foreign, err := lockFile(database(dir), 0)
	switch {
	case err == nil:
		_ = foreign.Close() // bbolt takes this lock again when it opens the file
	case !errors.Is(err, os.ErrNotExist):
		_ = lock.Close()
		return nil, err
	}
	return lock, nil
}

func lockFile(path string, flags int) (*os.File, error) {
	f, err := os.OpenFile(path, os.O_RDWR|flags, 0o600)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB); err != nil {
		_ = f.Close()
		if errors.Is(err, syscall.EWOULDBLOCK) {
			return nil, ErrDirInUse
		}
		return nil, fmt.Errorf("lock %s: %w", path, err)
	}
	return f, nil
}

func syncDir(dir string) error {
	d, err := os.Open(dir)
	if err != nil {
		return err
	}
	defer d.Close()
	return d.Sync()
}

func exists(path string) (bool, error) {
	_, err := os.Stat(path)
	if errors.Is(err, os.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}
