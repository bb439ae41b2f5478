package tests_test

import (
	"os/exec"
	"regexp"
	"testing"
)

// Every commented-out setting in session-manager.yaml must be a valid flag.
func TestSampleConfigContainsOnlyValidFlags(t *testing.T) {
	t.Parallel()
	file := t.TempDir() + "/session-manager.yaml"
	commented := regexp.MustCompile(`(?m)^#([a-z-]+: )`)
	sample := read(t, "../session-manager.yaml")
	if n := len(commented.FindAllString(sample, -1)); n < 16 {
		t.Errorf("got %d commented-out flags, want at least 16", n)
	}
	write(t, file, commented.ReplaceAllString(sample, "$1"))
	if out, err := exec.Command(built.Dir(t)+"/session-manager", "--config", file, "version").CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
	write(t, file, "no-flag: 1\n")
	if exec.Command(built.Dir(t)+"/session-manager", "--config", file, "version").Run() == nil {
		t.Error("an unknown flag was accepted")
	}
}
