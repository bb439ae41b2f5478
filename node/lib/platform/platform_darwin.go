package platform

import (
	"errors"
	"os"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// PollHangUp is the event with which poll reports that a connection is closed.
const PollHangUp = unix.POLLHUP

// SetUserTimeout does nothing, so only keep-alives and deadlines detect a peer that has disappeared.
func SetUserTimeout(syscall.RawConn, time.Duration) error { return nil }

// EndWithParent returns empty attributes, so the child process outlives a parent that is killed.
func EndWithParent(syscall.Signal) *syscall.SysProcAttr { return new(syscall.SysProcAttr) }

// Preallocate is not supported.
func Preallocate(*os.File, int64) error { return errors.ErrUnsupported }

// Exchange swaps two paths atomically. Not all file systems support this.
func Exchange(a, b string) error { return unix.RenamexNp(a, b, unix.RENAME_SWAP) }

// CreationTime returns when a file was created.
func CreationTime(path string) (created time.Time, ok bool) {
	var stat unix.Stat_t
	err := unix.Stat(path, &stat)
	return time.Unix(stat.Btim.Unix()), err == nil
}

// MemoryFile is not supported.
func MemoryFile() (*os.File, error) { return nil, errors.ErrUnsupported }
