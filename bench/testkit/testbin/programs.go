package testbin

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"go.uber.org/goleak"
)

const commands = "session-manager/cmd/"

// DirEnv is the environment variable that names a directory of programs that are already built from the current
// sources. make test sets it, so that packages don't each build them again. It replaces a program only if its content has changed, which
// keeps the tests' cached results valid. Without the variable, any change in the source directories invalidates them.
const DirEnv = "TEST_PROGRAMS"

// Build puts the programs of a cluster into dir, together with the extra programs from cmd.
func Build(dir string, extra ...string) error {
	sources := map[string]string{
		"session-manager":   commands + "session-manager",
		"whatsapp-emulator": commands + "whatsapp-emulator",
		"etcd":              "go.etcd.io/etcd/server/v3",
	}
	for _, name := range extra {
		sources[name] = commands + name
	}

	if prebuilt := os.Getenv(DirEnv); prebuilt != "" {
		for name := range sources {
			program := filepath.Join(prebuilt, name)
			if err := errors.Join(dependOn(program), os.Symlink(program, filepath.Join(dir, name))); err != nil {
				return err
			}
		}
		return nil
	}

	if err := dependOnSources(); err != nil {
		return err
	}
	for name, source := range sources {
		cmd := Go("build", "-o", filepath.Join(dir, name), source)
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("build %s: %w\n%s", name, err, out)
		}
	}
	return nil
}

// Go returns a "go build" or "go test" command with the Makefile's compiler flags, so that it shares make's build cache.
func Go(verb string, args ...string) *exec.Cmd {
	cmd := exec.Command("go", append([]string{verb, "-trimpath", "-gcflags=all=-dwarf=false", "-ldflags=-w"}, args...)...)
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
	return cmd
}

// Programs builds the programs once for all tests of a package, when the first test needs them.
type Programs struct {
	Extra   []string     // programs from cmd to build in addition to those of a cluster, except in the quick tier
	Cleanup func() error // if not nil, Main calls it after the last test to stop what the tests share

	mu   sync.Mutex // guards the fields below
	path string
	err  error
}

// Dir returns the directory of the programs, and builds them if necessary.
func (p *Programs) Dir(t testing.TB) string {
	t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.path == "" && p.err == nil {
		extra := p.Extra
		if Quick() {
			extra = nil
		}

		if p.path, p.err = os.MkdirTemp("", "testbin-"); p.err == nil {
			p.err = Build(p.path, extra...)
		}
		if p.err == nil {
			p.err = os.Setenv(DirEnv, p.path) // for child processes of the tests
		}
	}
	if p.err != nil {
		t.Fatal(p.err)
	}
	return p.path
}

// Main implements TestMain. It runs the tests, removes the programs, and checks for goroutine leaks with the given
// options.
func (p *Programs) Main(m *testing.M, ignore ...goleak.Option) {
	code := m.Run()
	var err error
	if p.Cleanup != nil {
		err = p.Cleanup()
	}
	p.remove()
	if err := errors.Join(err, goleak.Find(ignore...)); code == 0 && err != nil {
		fmt.Fprintln(os.Stderr, err)
		code = 1
	}
	os.Exit(code)
}

func (p *Programs) remove() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.path != "" {
		_ = os.RemoveAll(p.path)
	}
}
