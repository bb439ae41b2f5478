// Package nodejs runs Node.js scripts that check the emulator or the product with third-party clients.
package nodejs

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"session-manager/node/lib/platform"
)

const (
	minMajorVersion = 20              // oldest Node.js version that the clients support
	waitDelay       = 5 * time.Second // limit for a killed script to close its output
)

var (
	// ErrMissing means that a dependency is not installed.
	ErrMissing = errors.New("missing")
	// ErrFailed means that a check in the script failed. The script's output has the details.
	ErrFailed = errors.New("a check failed")
)

// Program is a directory of scripts whose locked dependencies npm has installed.
type Program struct {
	path string // path of the node executable
	dir  string
}

// Find returns the program in dir. If Node.js or the npm package dependency is not installed, the error wraps
// ErrMissing and says how to install it.
func Find(ctx context.Context, dir, dependency string) (*Program, error) {
	path, err := exec.LookPath("node")
	if err != nil {
		return nil, fmt.Errorf("%w: Node.js %d: deploy/scripts/install-dev-tools.sh npm", ErrMissing, minMajorVersion)
	}
	out, err := exec.CommandContext(ctx, path, "--version").Output()
	if err != nil {
		return nil, fmt.Errorf("%s --version: %w", path, err)
	}
	version := strings.TrimSpace(string(out))
	first, _, _ := strings.Cut(strings.TrimPrefix(version, "v"), ".")
	if n, err := strconv.Atoi(first); err != nil || n < minMajorVersion {
		return nil, fmt.Errorf("%w: Node.js %d or newer; %s is %s", ErrMissing, minMajorVersion, path, version)
	}
	if _, err := os.Stat(filepath.Join(dir, "node_modules", dependency, "package.json")); err != nil {
		return nil, fmt.Errorf("%w: %s in %s: npm ci --ignore-scripts there", ErrMissing, dependency, dir)
	}
	return &Program{path: path, dir: dir}, nil
}

// Run runs a script in its own process group and waits for it. env is added to the current environment.
func (p *Program) Run(ctx context.Context, script string, out io.Writer, env ...string) error {
	cmd := exec.CommandContext(ctx, p.path, script)
	cmd.Dir = p.dir
	cmd.Env = append(os.Environ(), env...)
	cmd.Stdout, cmd.Stderr = out, out
	cmd.SysProcAttr = platform.EndWithParent(syscall.SIGKILL)
	cmd.SysProcAttr.Setpgid = true
	cmd.Cancel = func() error { return syscall.Kill(-cmd.Process.Pid, syscall.SIGKILL) }
	cmd.WaitDelay = waitDelay
	err := cmd.Run()
	var exitErr *exec.ExitError
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case errors.As(err, &exitErr):
		return ErrFailed
	}
	return err
}
