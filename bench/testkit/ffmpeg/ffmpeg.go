// Package ffmpeg generates real recordings and pictures for tests and benchmarks. It needs ffmpeg, which
// `deploy/scripts/install-dev-tools.sh ffmpeg` installs. Package samples is cheaper where a file's headers are enough.
package ffmpeg

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"session-manager/bench/testkit/testbin"
)

// Generate runs ffmpeg and returns the file that it writes. The extension of name selects the format. args holds the inputs and the
// output's options, separated by spaces.
func Generate(ctx context.Context, name, args string) ([]byte, error) {
	dir, err := os.MkdirTemp("", "ffmpeg-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	path := filepath.Join(dir, name) // most formats need an output that can seek
	cmd := exec.CommandContext(ctx, "ffmpeg", append(strings.Fields("-nostdin -v error "+args), path)...)
	if out, err := cmd.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("generating %s with ffmpeg: %w\n%s", name, err, out)
	}
	return os.ReadFile(path)
}

// Require calls [testbin.Require] for ffmpeg and ffprobe. It returns the path of ffmpeg.
func Require(t testing.TB) string {
	t.Helper()
	testbin.Require(t, "ffprobe", "ffmpeg")
	return testbin.Require(t, "ffmpeg", "ffmpeg")
}
