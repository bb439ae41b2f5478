package testbin

import (
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"
)

// generatedDirs are the names of the directories that builds and runs fill.
var generatedDirs = []string{".git", "bin", "data", "dist", "generated", "node_modules", "out", "secrets", "__pycache__"}

// DependOn makes a cached result of the test invalid when one of the files, or a file in one of the directories, changes. Call it for the
// files that a child process reads.
func DependOn(t testing.TB, paths ...string) {
	t.Helper()
	for _, path := range paths {
		if err := dependOn(path); err != nil {
			t.Fatal(err)
		}
	}
}

// dependOn visits a file or a tree. Go's test cache records the size and time of each file that a test looks up or lists.
func dependOn(root string) error {
	return filepath.WalkDir(root, func(_ string, entry fs.DirEntry, err error) error {
		if err == nil && entry.IsDir() && slices.Contains(generatedDirs, entry.Name()) {
			return fs.SkipDir
		}
		return err
	})
}

// moduleRoot returns the directory of go.mod.
func moduleRoot() (string, error) {
	top, err := filepath.Abs(".")
	if err != nil {
		return "", err
	}
	for top != "/" {
		if _, err := os.Stat(filepath.Join(top, "go.mod")); err == nil {
			break
		}
		top = filepath.Dir(top)
	}
	return top, nil
}

// dependOnSources visits everything that the programs are built from.
func dependOnSources() error {
	top, err := moduleRoot()
	if err != nil {
		return err
	}

	for _, name := range []string{"go.mod", "bench", "cmd", "deploy/docs", "node", "ring", "router"} {
		if err := dependOn(filepath.Join(top, name)); err != nil {
			return err
		}
	}
	return nil
}
