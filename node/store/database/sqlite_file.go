package database

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"session-manager/node/lib/platform"
)

// File is the path of a SQLite database.
type File string

// ID returns a value that stays the same when the file is written or renamed, and differs for a copy of it. It consists of the inode
// number and, because file systems reuse those numbers, the creation time. It omits the device number, which can change at a reboot.
func (f File) ID() (string, error) {
	var st syscall.Stat_t
	if err := syscall.Stat(string(f), &st); err != nil {
		return "", &fs.PathError{Op: "stat", Path: string(f), Err: err}
	}
	if created, ok := platform.CreationTime(string(f)); ok {
		return fmt.Sprintf("%d@%d.%09d", st.Ino, created.Unix(), created.Nanosecond()), nil
	}
	return fmt.Sprint(st.Ino), nil
}

// stoppedSuffix names the empty file that exists beside the database from a clean shutdown until the next start.
const stoppedSuffix = ".stopped"

// Stopped reports whether the marker of a clean shutdown exists.
func (f File) Stopped() (bool, error) {
	_, err := os.Stat(string(f) + stoppedSuffix)
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// MarkStopped creates the marker of a clean shutdown.
func (f File) MarkStopped() error {
	marker, err := openBeside(string(f), stoppedSuffix)
	if err != nil {
		return err
	}
	return marker.Close()
}

// UnmarkStopped removes the marker of a clean shutdown, and syncs the directory so that the removal survives a power
// failure.
func (f File) UnmarkStopped() error {
	if err := os.Remove(string(f) + stoppedSuffix); errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return err
	}
	dir, err := os.Open(filepath.Dir(string(f)))
	if err != nil {
		return err
	}
	_ = dir.Sync() // some network file systems can't sync a directory
	return dir.Close()
}

// create creates the file if it doesn't exist. SQLite gives its log the permissions of the file, and only the node's user may read the
// keys in them.
func (f File) create() error {
	dir := filepath.Dir(string(f))
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}
	_, err := os.Stat(string(f))
	isNew := errors.Is(err, fs.ErrNotExist)
	file, err := os.OpenFile(string(f), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return err
	}
	if isNew {
		copyOwner(file, dir)
	}
	return file.Close()
}

// copyOwner gives a file the owner of the reference path if this process is root. An operator may run a command as
// root, and the node's user must be able to open the files that the command creates.
func copyOwner(file *os.File, reference string) {
	var st syscall.Stat_t
	if os.Geteuid() == 0 && syscall.Stat(reference, &st) == nil {
		_ = file.Chown(int(st.Uid), int(st.Gid)) // may fail for root in a container
	}
}
