package main

import (
	"bytes"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"session-manager/bench/testkit/testbin"
)

// The first start on a full disk exits with code 2 and one line that gives the directory and a size.
func TestFirstStartOnFullDiskFails(t *testing.T) {
	dir := t.TempDir()
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=1m"); err != nil {
		testbin.Unsupported(t, "root")
	}
	t.Cleanup(func() { _ = syscall.Unmount(dir, 0) })
	for name, fill := range map[string]int{"small": 0, "full": 2 << 20} {
		t.Run(name, func(t *testing.T) {
			_ = os.WriteFile(filepath.Join(dir, "fill"), make([]byte, fill), 0o600) // writes as much as fits
			var out, errOut bytes.Buffer
			code := run(append([]string{"serve"}, nodeArgs(t, "--data", filepath.Join(dir, "data"))...), &out, &errOut)
			text := errOut.String()
			if code != 2 || strings.Count(text, "\n") != 1 || !strings.Contains(text, filepath.Join(dir, "data")) || !strings.Contains(text, "B") {
				t.Errorf("exit %d, %q", code, text)
			}
		})
	}
}
