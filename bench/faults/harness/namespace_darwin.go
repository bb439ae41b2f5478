package harness

import (
	"errors"
	"os/exec"
)

var errNeedsLinux = errors.New("this scenario needs Linux's namespaces")

// unshare keeps the command from starting.
func unshare(cmd *exec.Cmd) { cmd.Err = errNeedsLinux }

func mountTmpfs(_, _ string) error { return errNeedsLinux }

func detachMount(string) error { return errNeedsLinux }

func bindMount(_, _ string) error { return errNeedsLinux }

func remountWritable(string) error { return errNeedsLinux }

func remountReadOnly(string) error { return errNeedsLinux }
