// Package testbin builds the real programs for the tests that run them.
//
// The cache of go test does not see the sources of these programs, so run such tests with -count=1.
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

// Built names the environment variable that says where the programs of the present sources are, if they are built: make test has
// just done that, and several packages need them.
const Built = "TEST_PROGRAMS"

// Build puts the programs of a cluster into dir, and further ones of cmd.
func Build(dir string, further ...string) error {
	sources := map[string]string{
		"session-manager":   commands + "session-manager",
		"whatsapp-emulator": commands + "whatsapp-emulator",
		"etcd":              "go.etcd.io/etcd/server/v3",
	}
	for _, name := range further {
		sources[name] = commands + name
	}
	for name, source := range sources {
		if dirBuilt := os.Getenv(Built); dirBuilt != "" {
			if err := os.Symlink(filepath.Join(dirBuilt, name), filepath.Join(dir, name)); err != nil {
				return err
			}
			continue
		}
		// Compiled as by make build, which the cache remembers; without what only a debugger reads they link sooner.
		cmd := exec.Command("go", "build", "-trimpath", "-ldflags", "-w", "-o", filepath.Join(dir, name), source)
		cmd.Env = append(os.Environ(), "CGO_ENABLED=0")
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("build %s: %w\n%s", name, err, out)
		}
	}
	return nil
}

// Programs are built once for all tests of a package, by the first that asks.
type Programs struct {
	Further []string     // beside those of a cluster
	Cleanup func() error // if not nil, Main calls it after the last test to stop what the tests share

	mu   sync.Mutex // guards what follows
	path string
	err  error
}

// Dir returns where they are.
func (p *Programs) Dir(t testing.TB) string {
	t.Helper()
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.path == "" && p.err == nil {
		if p.path, p.err = os.MkdirTemp("", "testbin-"); p.err == nil {
			p.err = Build(p.path, p.Further...)
		}
		if p.err == nil {
			p.err = os.Setenv(Built, p.path) // for other processes of these tests
		}
	}
	if p.err != nil {
		t.Fatal(p.err)
	}
	return p.path
}

// Main serves as a TestMain: it runs the tests, removes what was built for them, and looks for leaks, except those to ignore.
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

// All reports whether the slow tests run too. They do under make test-all, which sets TEST_ALL.
func All() bool { return os.Getenv("TEST_ALL") != "" }

// Slow skips a test that only make test-all runs, because it takes long or depends on downloads.
func Slow(t testing.TB) {
	t.Helper()
	if !All() {
		t.Skip("slow test: run make test-all, or set TEST_ALL=1")
	}
}
