package app

import (
	"errors"
	"fmt"
	"os"
	"syscall"

	"session-manager/node/media/spool"
)

// minFirstStartBytes is the free space that a first start requires. A SQLite store and its log take 8 MB before the
// first message.
const minFirstStartBytes = 16 << 20

// checkFreeSpace returns an error if this is the first start and the disk has too little free space.
func (d *dataDir) checkFreeSpace() error {
	if _, err := os.Stat(d.file("etcd/member")); err == nil {
		return nil
	}
	free, err := freeBytes(d.path)
	if err != nil || free >= minFirstStartBytes {
		return nil // if the file system doesn't report its free space, try anyway
	}
	return ConfigError{fmt.Errorf("--data: %s has %d MB free, but the first start needs %d MB: free up space or use another directory",
		d.path, free>>20, uint64(minFirstStartBytes>>20))}
}

// dataError attributes an error to --data, and adds the free space if the disk is full.
func dataError(path string, err error) error {
	if spool.IsDiskFull(err) {
		free, _ := freeBytes(path)
		return ConfigError{fmt.Errorf("--data: the disk that holds %s is full (%d KB free): free up space or use another directory (%w)",
			path, free>>10, err)}
	}
	return configError(fmt.Errorf("--data: %w", ExplainDataPermission(path, err)))
}

// ExplainDataPermission adds the remedy if err denies access to the data directory at path. It returns other errors, and nil, unchanged.
func ExplainDataPermission(path string, err error) error {
	if !errors.Is(err, os.ErrPermission) {
		return err
	}
	return fmt.Errorf("%w. The data directory must belong to the node's user: as root, run chown -R %d:%d %s (for a container's volume, "+
		"see 'session-manager manual docker')", err, os.Geteuid(), os.Getegid(), path)
}

func freeBytes(path string) (uint64, error) {
	var s syscall.Statfs_t
	if err := syscall.Statfs(path, &s); err != nil {
		return 0, err
	}
	return s.Bavail * uint64(s.Bsize), nil
}
