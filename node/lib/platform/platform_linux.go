package platform

import (
	"errors"
	"os"
	"strconv"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// PollHangUp is the event with which poll reports that the other side has closed a connection, even if data is still unread.
const PollHangUp = unix.POLLRDHUP

// SetUserTimeout makes the kernel close a TCP connection whose other side doesn't acknowledge or read data within the timeout. It does
// nothing for a Unix socket.
func SetUserTimeout(conn syscall.RawConn, timeout time.Duration) error {
	var failed error
	err := conn.Control(func(fd uintptr) {
		failed = unix.SetsockoptInt(int(fd), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(timeout.Milliseconds()))
	})
	if errors.Is(failed, unix.ENOPROTOOPT) || errors.Is(failed, unix.EOPNOTSUPP) {
		return err
	}
	return errors.Join(err, failed)
}

// EndWithParent returns the attributes of a child process that receives the signal when the thread that started it exits.
func EndWithParent(signal syscall.Signal) *syscall.SysProcAttr {
	return &syscall.SysProcAttr{Pdeathsig: signal}
}

// Preallocate reserves disk space for a file without changing its size. Not all file systems support this.
func Preallocate(file *os.File, size int64) error {
	return unix.Fallocate(int(file.Fd()), unix.FALLOC_FL_KEEP_SIZE, 0, size)
}

// Exchange swaps two paths atomically. Not all file systems support this.
func Exchange(a, b string) error {
	return unix.Renameat2(unix.AT_FDCWD, a, unix.AT_FDCWD, b, unix.RENAME_EXCHANGE)
}

// CreationTime returns when a file was created, if its file system records that.
func CreationTime(path string) (created time.Time, ok bool) {
	var stat unix.Statx_t
	err := unix.Statx(unix.AT_FDCWD, path, 0, unix.STATX_BTIME, &stat)
	return time.Unix(stat.Btime.Sec, int64(stat.Btime.Nsec)), err == nil && stat.Mask&unix.STATX_BTIME != 0
}

// MemoryFile returns an empty file that is never written to a disk. This process can open the file by its name until it is closed.
func MemoryFile() (*os.File, error) {
	fd, err := unix.MemfdCreate("session-manager", unix.MFD_CLOEXEC)
	if err != nil {
		return nil, os.NewSyscallError("memfd_create", err)
	}
	return os.NewFile(uintptr(fd), "/proc/self/fd/"+strconv.Itoa(fd)), nil
}
