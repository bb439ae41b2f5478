package main

import (
	"os"
	"os/signal"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"
)

// ignoreSIGPIPE keeps the process alive when the reader of its standard output or error exits; writes fail instead.
// Unlike signal.Ignore, this isn't inherited by child processes.
func ignoreSIGPIPE() { signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE) }

// unblock makes f's descriptor non-blocking, and returns a new file for the same destination. Writes to the returned
// file wait in Go's poller, where a deadline can interrupt them.
//
// The descriptor itself must be non-blocking because libraries write to it directly, and so does the runtime during a
// crash. If the pipe were full, a crashed process would hang forever. Regular files, and devices that can't be
// reopened, are returned unchanged.
func unblock(f *os.File) *os.File {
	fd := int(f.Fd())
	var stat syscall.Stat_t
	if err := syscall.Fstat(fd, &stat); err != nil {
		return f
	}
	kind := stat.Mode & syscall.S_IFMT
	if kind != syscall.S_IFIFO && kind != syscall.S_IFSOCK && kind != syscall.S_IFCHR {
		return f
	}
	// Reopening creates a separate open file description, so that processes that share the original, such as a shell on
	// the same terminal, keep their blocking writes.
	flags := syscall.O_WRONLY | syscall.O_APPEND | syscall.O_NONBLOCK | syscall.O_NOCTTY | syscall.O_CLOEXEC
	newFD, err := syscall.Open("/proc/self/fd/"+strconv.Itoa(fd), flags, 0)
	switch {
	case err == nil:
		if err := unix.Dup2(newFD, fd); err != nil {
			_ = syscall.Close(newFD)
			return f
		}
	case kind == syscall.S_IFCHR:
		return f
	default: // a socket, another user's pipe, or a pipe without a reader
		if newFD, err = syscall.Dup(fd); err != nil {
			return f
		}
		syscall.CloseOnExec(newFD)
		if err := syscall.SetNonblock(fd, true); err != nil {
			_ = syscall.Close(newFD)
			return f
		}
	}
	return os.NewFile(uintptr(newFD), f.Name())
}
