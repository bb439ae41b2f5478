package testbin

import (
	"os"
	"os/exec"
	"testing"
)

// Require puts a test into the full tier, and returns the path of a program that it needs. A missing program fails the test, so that the
// gate can't pass without running it. dependency is the argument of deploy/scripts/install-dev-tools.sh that installs the program.
func Require(t testing.TB, program, dependency string) string {
	t.Helper()
	Full(t)

	for _, name := range []string{program, "/usr/sbin/" + program} { // Debian has /usr/sbin only in root's PATH
		if path, err := exec.LookPath(name); err == nil {
			return path
		}
	}
	t.Fatalf("%s is not installed: run deploy/scripts/install-dev-tools.sh %s", program, dependency)
	return ""
}

// RequireRoot puts a test into the full tier, and skips it unless it runs as root.
func RequireRoot(t testing.TB) {
	t.Helper()
	Full(t)

	if os.Geteuid() != 0 {
		Unsupported(t, "root")
	}
}

// Unsupported skips a test because the machine lacks something that can't be installed, such as "IPv6".
func Unsupported(t testing.TB, need string) {
	t.Helper()
	t.Skip("needs " + need)
}
