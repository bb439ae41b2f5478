package whatsmeowdb

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strconv"

	"golang.org/x/sys/unix"
)

// checkIdle returns an error if another process has the file open.
func (f file) checkIdle(context.Context) error {
	holder, found, err := f.lockHolder()
	if err != nil {
		return explainCopy(err)
	}
	if !found {
		holder, found = f.findOpener()
	}
	switch {
	case !found:
		return nil
	case holder <= 0: // the process is in another PID namespace
		return fmt.Errorf("%s is open in another container; stop the other gateway first, without logging out", f)
	}
	return fmt.Errorf("%s is open in process %d: stop the other gateway first, without logging out", f, holder)
}

// lockHolder returns a process that has a lock on the file. In WAL mode, SQLite always holds one.
func (f file) lockHolder() (process int, found bool, err error) {
	opened, err := os.Open(string(f))
	if err != nil {
		return 0, false, err
	}
	defer opened.Close()
	lock := unix.Flock_t{Type: unix.F_WRLCK} // covers the whole file
	if err := unix.FcntlFlock(opened.Fd(), unix.F_GETLK, &lock); err != nil {
		return 0, false, fmt.Errorf("%s: %w", f, os.NewSyscallError("fcntl", err))
	}
	return int(lock.Pid), lock.Type != unix.F_UNLCK, nil
}

// findOpener returns a process that has the file open, among those that this user may inspect.
func (f file) findOpener() (process int, found bool) {
	info, err := os.Stat(string(f))
	if err != nil {
		return 0, false
	}
	descriptors, err := filepath.Glob("/proc/[0-9]*/fd/*")
	if err != nil {
		return 0, false
	}
	for _, d := range descriptors {
		process, err := strconv.Atoi(filepath.Base(filepath.Dir(filepath.Dir(d))))
		if err != nil || process == os.Getpid() {
			continue
		}
		if other, err := os.Stat(d); err == nil && os.SameFile(info, other) {
			return process, true
		}
	}
	return 0, false
}
