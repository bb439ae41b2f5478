package testbin

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"testing"
)

// Environment variables that make test sets.
const (
	fullEnv    = "TEST_FULL"    // if set, a missing program fails the test
	skippedEnv = "TEST_SKIPPED" // names a file that gets one line, the reason, for each skipped test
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

// Missing skips a test because a program is not installed. Under make test FULL=1, it fails the test instead, so that the gate can't pass
// without running it.
func Missing(t testing.TB, reason error) {
	t.Helper()
	if os.Getenv(fullEnv) != "" {
		t.Fatal(reason)
	} else {
		skip(t, reason.Error())
	}
}

// RequireRoot skips a test unless it runs as root.
func RequireRoot(t testing.TB) {
	t.Helper()
	if os.Geteuid() != 0 {
		Unsupported(t, "root")
	}
}

// Unsupported skips a test because the machine lacks something that can't be installed, such as "IPv6".
func Unsupported(t testing.TB, need string) {
	t.Helper()
	skip(t, "needs "+need)
}

// skip skips a test, and records the first line of the reason for the summary of make test.
func skip(t testing.TB, reason string) {
	t.Helper()
	if path := os.Getenv(skippedEnv); path != "" {
		line, _, _ := strings.Cut(reason, "\n")
		if err := appendLine(path, line); err != nil {
			t.Error(err)
		}
	}
	t.Skip(reason)
}

func appendLine(path, line string) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err != nil {
		return err
	}
	_, err = fmt.Fprintln(file, line)
	return errors.Join(err, file.Close())
}
