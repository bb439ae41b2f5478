package tests_test

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

func TestStepIsSkippedOnlyAfterItPassedOnTheSameSources(t *testing.T) {
	t.Parallel()
	script := read(t, "../scripts/once.sh")
	tree := t.TempDir()
	state := t.TempDir()
	must(t, exec.Command("git", "init", "-q", tree).Run())
	write(t, tree+"/main.go", "a")

	expect := func(when string, wantRun, wantPass bool) {
		t.Helper()
		command := exec.Command("sh", "-c", script, "once.sh", state+"/stamp", "ls", state+"/passes")
		command.Dir = tree
		out, err := command.CombinedOutput()
		if ran := !strings.Contains(string(out), "same sources"); ran != wantRun || (err == nil) != wantPass {
			t.Errorf("%s: got %v: %s", when, err, out)
		}
	}

	expect("a failing step", true, false)
	write(t, state+"/passes", "")
	expect("after a failure", true, true)
	expect("after a pass", false, true)

	write(t, tree+"/DESIGN.md", "a")
	expect("after a change of a design page", false, true)
	write(t, tree+"/main.go", "b")
	expect("after a change of the code", true, true)
	must(t, os.Rename(tree+"/main.go", tree+"/other.go"))
	expect("after a rename", true, true)
}
