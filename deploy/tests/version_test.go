package tests_test

import (
	"os/exec"
	"regexp"
	"strings"
	"testing"

	"session-manager/bench/testkit/testbin"
)

// version.sh must derive the version from the changelog, in a clone without tags as well as in a source archive.
func TestVersionComesFromChangelog(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	run := func(workDir, name string, args ...string) string {
		t.Helper()
		command := exec.Command(name, args...)
		command.Dir = workDir
		command.Env = append(command.Environ(), "GIT_AUTHOR_NAME=a", "GIT_AUTHOR_EMAIL=a@a.example", "GIT_COMMITTER_NAME=a",
			"GIT_COMMITTER_EMAIL=a@a.example", "GIT_COMMITTER_DATE=2026-12-21T18:40:00+01:00", "GIT_CEILING_DIRECTORIES="+dir)
		out, err := command.CombinedOutput()
		if err != nil {
			t.Fatalf("%s %s: %v: %s", name, strings.Join(args, " "), err, out)
		}
		return strings.TrimSpace(string(out))
	}
	testbin.DependOn(t, "../release/version.sh")
	tree := dir + "/tree"
	run(dir, "mkdir", "-p", tree+"/deploy/release", tree+"/.github")
	run(".", "cp", "../release/version.sh", tree+"/deploy/release/")
	expect := func(step, workDir, want string) {
		t.Helper()
		if got := run(workDir, "deploy/release/version.sh"); !regexp.MustCompile("^" + want + "$").MatchString(got) {
			t.Errorf("%s: %q, want %s", step, got, want)
		}
	}
	changelog, commit := tree+"/.github/CHANGELOG.md", `202612211740\.g[0-9a-f]{9}`

	write(t, changelog, "# Changelog\n\n## 1.2.0 (unreleased)\n- a\n\n## 1.1.0 (2026-11-01)\n")
	expect("without commits", tree, `1\.2\.0-dev`)
	run(tree, "git", "init", "-q")
	run(tree, "git", "add", ".")
	run(tree, "git", "commit", "-qm", "a")
	expect("before the release", tree, `1\.2\.0-dev\.`+commit)

	write(t, changelog, "# Changelog\n\n## 1.2.0 (2026-12-21)\n- a\n\n## 1.1.0 (2026-11-01)\n")
	run(tree, "git", "commit", "-qam", "b")
	expect("the release", tree, `1\.2\.0`)
	run(dir, "git", "clone", "-q", "--depth=1", "file://"+tree, "clone")
	expect("a clone of it", dir+"/clone", `1\.2\.0`)

	write(t, tree+"/file", "")
	run(tree, "git", "add", ".")
	expect("with a change", tree, `1\.2\.0\+`+commit+`\.dirty`)
	run(tree, "git", "commit", "-qm", "c")
	expect("after the release", tree, `1\.2\.0\+`+commit)

	if got := run(".", "../release/version.sh"); !strings.HasPrefix(read(t, "../../.github/CHANGELOG.md"), "# Changelog\n") ||
		!strings.Contains(read(t, "../../.github/CHANGELOG.md"), "\n## "+regexp.MustCompile(`^[0-9.]+`).FindString(got)+" ") {
		t.Errorf("the changelog has no heading for %s", got)
	}
}
