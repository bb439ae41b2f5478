// Package process runs programs that can be stopped, paused and restarted, and measures their CPU and memory use. Start
// with [New] and [Spec].
package process

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"syscall"
	"time"

	"session-manager/bench/testkit"
	"session-manager/node/lib/platform"
)

const (
	pollInterval = 10 * time.Millisecond // interval between readiness checks
	tailLines    = 15                    // log lines to include in an error
)

// ErrNotRunning means that the process has exited or was never started.
var ErrNotRunning = errors.New("process is not running")

// Spec describes how to run a Process.
type Spec struct {
	Name  string   // used in errors
	Enter []string // optional command prefix, for example to enter a network namespace
	Path  string   // path of the program
	Args  []string
	Env   []string // added to the current environment
	Dir   string   // working directory; defaults to the current one
	Log   string   // file for stdout and stderr; restarts append to it
	// Ready reports whether the program is serving, given the output of the current run.
	Ready func(ctx context.Context, out string) (bool, error)
	// ParentDeathSignal is sent to the program if the current process dies. The default is SIGKILL.
	ParentDeathSignal syscall.Signal
	Credential        *syscall.Credential // user to run as; defaults to the current one
	Trace             *slog.Logger        // optional
}

// Process is a program that can be stopped, paused and restarted. It is safe for concurrent use. Start fails if the
// program is already running.
type Process struct {
	spec Spec

	mu        sync.Mutex // guards the fields below
	path      string     // program of the next run
	extraArgs []string   // extra arguments of the next run
	run       *run       // latest run; nil before the first Start
}

// New returns a process that has not been started.
func New(s Spec) *Process {
	if s.ParentDeathSignal == 0 {
		s.ParentDeathSignal = syscall.SIGKILL
	}
	if s.Trace == nil {
		s.Trace = slog.New(slog.DiscardHandler)
	}
	return &Process{spec: s, path: s.Path}
}

// run is one execution of a Process.
type run struct {
	cmd  *exec.Cmd
	done chan struct{} // closed when the program has exited and been reaped
	code int           // exit code; valid once done is closed
}

// Name returns the name of the process in logs and errors.
func (p *Process) Name() string { return p.spec.Name }

// LogPath returns the path of the log file.
func (p *Process) LogPath() string { return p.spec.Log }

// PID returns the process ID of the latest run, or 0 before the first Start.
func (p *Process) PID() int {
	if r := p.current(); r != nil {
		return r.cmd.Process.Pid
	}
	return 0
}

// Running reports whether the process is running or paused.
func (p *Process) Running() bool {
	r := p.current()
	if r == nil {
		return false
	}
	select {
	case <-r.done:
		return false
	default:
		return true
	}
}

func (p *Process) current() *run {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.run
}

// Start starts the program and waits until it is ready. If the program exits first or ctx is done, Start returns an
// error that includes the end of the log. In the latter case the program keeps running.
func (p *Process) Start(ctx context.Context) error {
	r, from, err := p.launch()
	if err != nil {
		return fmt.Errorf("start %s: %w", p.spec.Name, err)
	}
	err = testkit.AwaitEvery(ctx, pollInterval, "waiting until ready", func(ctx context.Context) (bool, string, error) {
		out, err := readFrom(p.spec.Log, from)
		if err != nil {
			return false, "", err
		}
		if ok, err := p.spec.Ready(ctx, out); ok || err != nil {
			return ok, "", err
		}
		select {
		case <-r.done:
			return false, "", fmt.Errorf("exited with code %d: %v", r.code, r.cmd.ProcessState)
		default:
			return false, "see the log", nil
		}
	})
	if err != nil {
		return fmt.Errorf("start %s: %w\n%s", p.spec.Name, err, p.Tail())
	}
	return nil
}

// Launch starts the program without waiting until it is ready, as a service manager would.
func (p *Process) Launch() error {
	_, _, err := p.launch()
	return err
}

// SetProgram sets the path of the program for later runs, as an upgrade would.
func (p *Process) SetProgram(path string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.path = path
}

// SetExtraArgs sets arguments that later runs get in addition to Spec.Args.
func (p *Process) SetExtraArgs(args ...string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.extraArgs = args
}

// Restart kills the process if it is running, and starts it again.
func (p *Process) Restart(ctx context.Context) error {
	if p.Running() {
		p.Kill()
	}
	return p.Start(ctx)
}

// launch starts a new run, and returns the offset of its output in the log.
func (p *Process) launch() (*run, int64, error) {
	if p.Running() {
		return nil, 0, fmt.Errorf("process %d is already running", p.PID())
	}
	log, err := os.OpenFile(p.spec.Log, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return nil, 0, err
	}
	defer log.Close()
	info, err := log.Stat()
	if err != nil {
		return nil, 0, err
	}
	p.mu.Lock()
	line := slices.Concat(p.spec.Enter, []string{p.path}, p.spec.Args, p.extraArgs)
	p.mu.Unlock()
	cmd := exec.Command(line[0], line[1:]...)
	cmd.Dir, cmd.Env = p.spec.Dir, append(environment(), p.spec.Env...)
	cmd.Stdout, cmd.Stderr = log, log // a file rather than a pipe, so that a slow reader can't block the program
	cmd.SysProcAttr = platform.EndWithParent(p.spec.ParentDeathSignal)
	cmd.SysProcAttr.Setpgid = true
	cmd.SysProcAttr.Credential = p.spec.Credential

	p.mu.Lock()
	defer p.mu.Unlock()
	if err := cmd.Start(); err != nil {
		return nil, 0, err
	}
	r := &run{cmd: cmd, done: make(chan struct{})}
	p.run = r
	p.spec.Trace.Info("process started", "process", p.spec.Name, "pid", cmd.Process.Pid)
	go func() { // ends when the program exits; Kill and Wait wait for it
		defer close(r.done)
		_ = cmd.Wait() // ProcessState has the result
		r.code = exitCode(cmd.ProcessState)
	}()
	return r, info.Size(), nil
}

// exitCode returns the program's exit code or, as shells do, 128 plus the number of the signal that killed it.
func exitCode(s *os.ProcessState) int {
	if w, ok := s.Sys().(syscall.WaitStatus); ok && w.Signaled() {
		return 128 + int(w.Signal())
	}
	return s.ExitCode()
}

// environment returns the current environment without the variables that would configure a node or etcd.
func environment() []string {
	var env []string
	for _, e := range os.Environ() {
		if !strings.HasPrefix(e, "SESSION_MANAGER_") && !strings.HasPrefix(e, "PORT=") && !strings.HasPrefix(e, "ETCD_") {
			env = append(env, e)
		}
	}
	return env
}
