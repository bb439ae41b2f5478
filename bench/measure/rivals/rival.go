package rivals

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os/exec"
	"path/filepath"
	"syscall"
	"time"

	"session-manager/bench/testkit/ports"
	"session-manager/bench/testkit/process"
)

// ErrMissing is returned when a program is not installed.
var ErrMissing = errors.New("not installed")

// Rival is a running server.
type Rival struct {
	*process.Process
	Address string // host:port

	port *ports.Port
}

const (
	startTimeout = 10 * time.Second
	stopTimeout  = 2 * time.Second
)

// start runs a server on a free port and waits until it accepts connections. argv returns the command line for that
// address. The output goes to a log file in dir.
func start(ctx context.Context, name, dir string, env []string, argv func(address string) ([]string, error)) (*Rival, error) {
	port, err := ports.Reserve(ports.Loopback)
	if err != nil {
		return nil, err
	}
	args, err := argv(port.Address())
	if err != nil {
		port.Close()
		return nil, fmt.Errorf("start %s: %w", name, err)
	}
	r := &Rival{Address: port.Address(), port: port}
	r.Process = process.New(process.Spec{
		Name: name, Path: args[0], Args: args[1:], Env: env, Dir: dir, Log: filepath.Join(dir, name+".log"),
		Ready: r.isListening, ParentDeathSignal: syscall.SIGTERM, // SIGKILL would orphan a master's workers
	})
	ctx, cancel := context.WithTimeoutCause(ctx, startTimeout, fmt.Errorf("not listening after %v", startTimeout))
	defer cancel()
	if err := r.Start(ctx); err != nil {
		r.Close()
		return nil, err
	}
	return r, nil
}

func (r *Rival) isListening(ctx context.Context, _ string) (bool, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", r.Address)
	if err != nil {
		return false, nil // not listening yet
	}
	return true, conn.Close()
}

// Close stops the server and its child processes.
func (r *Rival) Close() {
	defer r.port.Close()
	if r.PID() == 0 {
		return // never started
	}
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	_, _ = r.Terminate(ctx) // Kill below handles any failure
	r.Kill()
	_ = syscall.Kill(-r.PID(), syscall.SIGKILL) // workers that outlived their master
}

// find returns the path of a program. It also looks in /usr/sbin, which Debian puts only in root's PATH.
func find(program, install string) (string, error) {
	for _, name := range []string{program, "/usr/sbin/" + program} {
		if path, err := exec.LookPath(name); err == nil {
			return path, nil
		}
	}
	return "", fmt.Errorf("%s: %w: run deploy/scripts/install-dev-tools.sh %s", program, ErrMissing, install)
}
