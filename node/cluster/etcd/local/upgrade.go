package local

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"session-manager/node/lib/platform"
)

// Old releases ran an embedded etcd in the same directory. Its last changes may be only in its log (wal.go), so its
// directory is replaced by one that has everything in the database and no log.

func memberDir(dir string) string { return filepath.Join(dir, "member") }

// The new directory is built in stagingDir. The old one is swapped there atomically, or else moved to backupDir.
func backupDir(dir string) string  { return filepath.Join(dir, "former") }
func stagingDir(dir string) string { return filepath.Join(dir, "fresh") }

// loadDir returns the state in the directory, and converts it if necessary. If it fails, an embedded etcd can still use
// the directory.
func loadDir(ctx context.Context, cfg Config) (*state, error) {
	if err := discardFailedFirstStart(cfg.Dir); err != nil {
		return nil, err
	}
	if err := recoverReplace(cfg.Dir); err != nil {
		return nil, err
	}
	log := filepath.Join(memberDir(cfg.Dir), "wal")
	hasLog, err := exists(log)
	if err != nil {
		return nil, err
	}
	s := newState()
	if found, err := exists(database(cfg.Dir)); err != nil {
		return nil, err
	} else if found {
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

// replace replaces the directory of an embedded etcd with one that has the given state and no log.
func replace(dir string, s *state) error {
	f, err := create(stagingDir(dir), s)
	if err != nil {
		return err
	}
	f.close()
	if err := exchange(dir); err != nil {
		return errors.Join(err, recoverReplace(dir))
	}
	_ = os.Remove(filepath.Join(dir, "client.sock")) // the embedded etcd's socket
	if err := syncDir(dir); err != nil {
		return err
	}
	return recoverReplace(dir)
}

// exchange puts the new directory in place. If the file system can't do that atomically, a crash in between leaves
// neither directory there until recoverReplace has run.
func exchange(dir string) error {
	if platform.Exchange(memberDir(stagingDir(dir)), memberDir(dir)) == nil {
		return nil
	}
	if err := os.Rename(memberDir(dir), backupDir(dir)); err != nil {
		return err
	}
	return os.Rename(memberDir(stagingDir(dir)), memberDir(dir))
}

// recoverReplace completes an interrupted replacement, or undoes it if the new directory wasn't in place yet.
func recoverReplace(dir string) error {
	found, err := exists(memberDir(dir))
	if err != nil {
		return err
	}
	if !found {
		if err := os.Rename(backupDir(dir), memberDir(dir)); err != nil && !errors.Is(err, os.ErrNotExist) {
			return err
		}
	}
	return errors.Join(os.RemoveAll(backupDir(dir)), os.RemoveAll(stagingDir(dir)))
}

// discardFailedFirstStart removes the data of an embedded etcd that never became ready, as its marker file shows. Its
// log can't elect a leader, and no client has seen its data.
func discardFailedFirstStart(dir string) error {
	marker := filepath.Join(dir, "first-start")
	if found, err := exists(marker); err != nil || !found {
		return err
	}
	if err := os.RemoveAll(memberDir(dir)); err != nil {
		return err
	}
	return os.Remove(marker)
}
