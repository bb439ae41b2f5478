package testbin

import (
	"fmt"
	"os"
	"os/exec"
	"testing"
)

// Require returns the path of an installed program, or calls [Missing]. dependency is the argument of deploy/install.sh that installs the
// program. Require also looks in /usr/sbin, which Debian puts only in root's PATH.
func Require(t testing.TB, program, dependency string) string {
	t.Helper()
	for _, name := range []string{program, "/usr/sbin/" + program} {
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	Missing(t, fmt.Errorf("%s is not installed: run deploy/install.sh %s", program, dependency))
	return ""
}

// Missing skips a test because a program is not installed. If the environment variable CI is set, it fails the test instead, so that the
// gate can't pass without running it.
func Missing(t testing.TB, reason error) {
	t.Helper()
	if os.Getenv("CI") != "" {
		t.Fatal(reason)
	} else {
		t.Skip(reason)
	}
}
