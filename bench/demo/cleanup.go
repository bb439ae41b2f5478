package demo

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"syscall"
)

// checkExited returns an error if any of the processes is still running.
func checkExited(pids []int) error {
	var errs []error
	for _, pid := range pids {
		if err := syscall.Kill(pid, 0); !errors.Is(err, syscall.ESRCH) {
			errs = append(errs, fmt.Errorf("process %d is still running", pid))
		}
	}
	return errors.Join(errs...)
}

// checkRemoved returns an error if dir still exists.
func checkRemoved(dir string) error {
	if _, err := os.Stat(dir); !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("%s still exists", dir)
	}
	return nil
}
