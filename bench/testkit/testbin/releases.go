package testbin

import (
	"crypto/rand"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"testing"
)

// buildingRelease is held during a build, so that each release is built once.
var buildingRelease sync.Mutex

// BuildRelease builds session-manager at a commit of the git history and returns the path of the program. Without that commit, as in a
// source archive, it fails the test. A build takes minutes, so the program stays in bin/old-releases for later runs.
func BuildRelease(t testing.TB, commit string) string {
	t.Helper()
	buildingRelease.Lock()
	defer buildingRelease.Unlock()

	top, err := moduleRoot()
	if err != nil {
		t.Fatal(err)
	}
	program := filepath.Join(top, "bin/old-releases/session-manager-"+commit)
	if _, err := os.Stat(program); err == nil {
		return program
	}

	dir := t.TempDir()
	archive := filepath.Join(dir, "source.tar")
	git := exec.Command("git", "-C", top, "archive", "--output", archive, commit)
	if out, err := git.CombinedOutput(); err != nil {
		t.Fatalf("building commit %s needs a clone with the full git history: %v: %s", commit, err, out)
	}
	if out, err := exec.Command("tar", "-xf", archive, "-C", dir).CombinedOutput(); err != nil {
		t.Fatalf("unpacking %s: %v\n%s", commit, err, out)
	}

	version := "dev"
	if out, err := exec.Command(filepath.Join(dir, "deploy/release/version.sh")).Output(); err == nil { // older releases lack this script
		version = strings.TrimSpace(string(out))
	}

	unfinished := program + "." + rand.Text() // so that another run never finds half of a program
	var out []byte
	for range 3 { // the build may have to download modules that this release doesn't use
		build := Go("build", "-ldflags", "-X main.version="+version, "-o", unfinished, "./cmd/session-manager")
		build.Dir = dir
		if out, err = build.CombinedOutput(); err == nil {
			break
		}
	}
	if err != nil {
		t.Fatalf("building %s: %v\n%s", commit, err, out)
	}

	if err := os.Rename(unfinished, program); err != nil {
		t.Fatal(err)
	}
	return program
}
