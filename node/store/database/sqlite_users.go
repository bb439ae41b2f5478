package database

import (
	"errors"
	"os"
	"syscall"
)

// usersLock is a lock file beside a SQLite database. Every process that uses the database holds a shared lock on it, so
// that a process can find out whether it is the only one.
type usersLock struct{ *os.File }

// UsersLockSuffix ends the name of that file. Package migrations relies on it not being ".users".
const UsersLockSuffix = ".processes"

func lockUsers(database string) (*usersLock, error) {
	f, err := openBeside(database, UsersLockSuffix)
	if err != nil {
		return nil, err
	}
	if err := syscall.Flock(int(f.Fd()), syscall.LOCK_SH); err != nil {
		_ = f.Close()
		return nil, err
	}
	return &usersLock{f}, nil
}

// others returns one placeholder name if another process uses the database. The real name isn't known.
func (u *usersLock) others() (names []string, err error) {
	err = syscall.Flock(int(u.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		names, err = []string{"another process"}, nil
	}
	return names, errors.Join(err, syscall.Flock(int(u.Fd()), syscall.LOCK_SH))
}

// LockFile makes this process the only user of a SQLite file until Close, and reports false if another process has it open. Processes
// that open the file later wait. Calling OtherNodes gives up the lock.
func (d *DB) LockFile() (bool, error) {
	err := syscall.Flock(int(d.users.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
	if errors.Is(err, syscall.EWOULDBLOCK) {
		return false, nil
	}
	return err == nil, err
}

// openBeside opens or creates a file beside an SQLite database. Like SQLite's own files, it gets the database's owner if root creates it.
func openBeside(database, suffix string) (*os.File, error) {
	f, err := os.OpenFile(database+suffix, os.O_CREATE|os.O_RDWR, 0o600)
	if err == nil {
		copyOwner(f, database)
	}
	return f, err
}
