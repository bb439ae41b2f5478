package offline

import (
	"errors"
	"os/exec"
)

var errNeedsLinux = errors.New("network namespaces need Linux")

// isolate keeps the command from starting.
func isolate(cmd *exec.Cmd) { cmd.Err = errNeedsLinux }

func raiseLoopback() error { return errNeedsLinux }
