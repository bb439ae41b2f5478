package spool

import (
	"cmp"
	"crypto/rand"
	"errors"
	"io/fs"
	"log/slog"
	"os"
	"syscall"
)

const (
	// probeSize is the number of bytes that Probe writes.
	probeSize = 64 << 10
	// probeSpace is the number of bytes that Probe reserves without writing them. A full disk often has some blocks left, for example
	// those of the last process's crash report, but no room for a photo.
	probeSpace = 2 << 20
)

// DiskError means that the disk has rejected a file, for example because it is full or read-only. It matches ErrFull. Its text has no
// path, so API callers may see it.
type DiskError struct {
	node  string
	cause error
}

func (e *DiskError) Error() string {
	return cmp.Or(e.node, "this node") + " can't write to its disk: " + e.cause.Error()
}

// Unwrap returns ErrFull.
func (*DiskError) Unwrap() error { return ErrFull }

// DiskFailure logs the error of a write to the spool's directory, at a limited rate, and returns it as a *DiskError.
func (s *Spool) DiskFailure(err error) error {
	err = causeOf(err)
	if s.Log != nil {
		s.throttle.Log(s.Log, slog.LevelError, "writing to the media directory failed", err, "dir", s.dir)
	}
	return &DiskError{s.Node, err}
}

// Probe writes a small file that counts against no limit, and returns the system's error without a path. It doesn't sync the file,
// because the spool never does. preallocate is platform.Preallocate, which the pure packages that import this one must not depend on.
func (s *Spool) Probe(preallocate func(*os.File, int64) error) error {
	disk, err := s.createUnlinked()
	if err != nil {
		return causeOf(err)
	}

	buffer := freeBlocks.Get().(*block)
	defer freeBlocks.Put(buffer)
	_, _ = rand.Read(buffer[:probeSize]) // zeros take no space on a file system that compresses

	_, err = disk.Write(buffer[:probeSize])
	if failure := preallocate(disk, probeSpace); IsDiskFull(failure) { // not all file systems support this
		err = failure
	}
	return causeOf(cmp.Or(err, disk.Close()))
}

// IsDiskFull reports whether a system's error means that a disk or a quota is full.
func IsDiskFull(err error) bool {
	return errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT)
}

// causeOf removes the file's random name from an error.
func causeOf(err error) error {
	if withPath, ok := errors.AsType[*fs.PathError](err); ok {
		return withPath.Err
	}
	return err
}
