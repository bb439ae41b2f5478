package local

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// Releases up to 700ff08 run a whole etcd in the node's process, on the same directory. Its last changes may be in its log only (wal.go).
// So its directory is replaced by one that has everything in the database, and no log.

func memberDir(dir string) string { return filepath.Join(dir, "member") }

// The new directory is built in fresh. The old one is moved there in exchange, or else to former.
func former(dir string) string { return filepath.Join(dir, "former") }
func fresh(dir string) string  { return filepath.Join(dir, "fresh") }

// takeUp returns the state in the directory. Even if it fails, 700ff08 can still use the directory.
func takeUp(ctx context.Context, cfg Config) (*state, error) {
	if err := forgetFirstStart(cfg.Dir); err != nil {
		return nil, err
	}
	if err := settle(cfg.Dir); err != nil {
		return nil, err
	}
	log := filepath.Join(memberDir(cfg.Dir), "wal")
	hasLog, err := exists(log)
	if err != nil {
		return nil, err
	}
	s := newState()
	if there, err := exists(database(cfg.Dir)); err != nil {
		return nil, err
	} else if there {
		if s, err = load(database(cfg.Dir)); err != nil {
			return nil, err
		}
	}
	if !hasLog {
		return s, nil
	}
	if err := s.replay(log); err != nil {
		return nil, err
	}
	if err := context.Cause(ctx); err != nil {
		return nil, err
	}
	return s, replace(cfg.Dir, s)
}

// replace replaces the directory of such an etcd by one with the given state and no log.
func replace(dir string, s *state) error {
	f, err := create(fresh(dir), s)
	if err != nil {
		return err
	}
	f.close()
	if err := exchange(dir); err != nil {
		return errors.Join(err, settle(dir))
	}
	_ = os.Remove(filepath.Join(dir, "client.sock")) // the socket of such an etcd
	if err := syncDir(dir); err != nil {
		return err
	}
	return settle(dir)
}

// exchange puts the new directory in place. If the file system can't do that in one step, a process that dies in between leaves neither
// directory there, until settle has run.
func exchange(dir string) error {
	if unix.Renameat2(unix.AT_FDCWD, memberDir(fresh(dir)), unix.AT_FDCWD, memberDir(dir), unix.RENAME_EXCHANGE) == nil {
		return nil
	}
	if err := os.Rename(memberDir(dir), former(dir)); err != nil {
		return err
	}
	return os.Rename(memberDir(fresh(dir)), memberDir(dir))
}

// settle completes an interrupted replacement, or undoes it if the new directory wasn't in place yet.
func settle(dir string) error {
	there, err := exists(memberDir(dir))
	if err != nil {
		return err
	}
	if !there {
		if err := os.Rename(former(dir), memberDir(dir)); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	return errors.Join(os.RemoveAll(former(dir)), os.RemoveAll(fresh(dir)))
}

// forgetFirstStart removes the data of an etcd that was never ready, as its mark says. Its log can't elect a leader, and no client has seen
// its data.
func forgetFirstStart(dir string) error {
	mark := filepath.Join(dir, "first-start")
	if there, err := exists(mark); err != nil || !there {
		return err
	}
	if err := os.RemoveAll(memberDir(dir)); err != nil {
		return err
	}
	return os.Remove(mark)
}
