package confine

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// Run runs a program and returns the beginning of its standard output. The process is gone when Run returns. The error is the context's
// cause, ErrFileSize, ErrCPU, ErrHung or an *ExitError; any other error means that the program couldn't be started.
func Run(ctx context.Context, c Command) ([]byte, error) {
	input, err := os.Open(fmt.Sprintf("/proc/self/fd/%d", c.Input.Fd())) // unlike the caller's descriptor, this one is read-only
	if err != nil {
		return nil, fmt.Errorf("reopening the input: %w", err)
	}
	defer input.Close()
	job := job{Argv: append([]string{c.Path}, c.Args...), HasOutput: c.Output != nil, Limits: c.Limits}
	return launch(ctx, job, input, c.Output)
}

// Check reports whether the kernel supports Landlock. An error means that Run can't work.
func Check(ctx context.Context) (hasLandlock bool, err error) {
	out, err := launch(ctx, job{Limits: Limits{Idle: time.Minute}})
	return string(out) == landlockAvailable, err
}

// launch starts the launcher, passes it the files as descriptors 3 and up, and waits for the process.
func launch(ctx context.Context, j job, files ...*os.File) ([]byte, error) {
	encoded, err := json.Marshal(j)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stdout, stderr := prefixWriter{max: 1 << 20}, prefixWriter{max: 4 << 10}
	cmd := exec.CommandContext(ctx, "/proc/self/exe") // works even after an upgrade has replaced the file
	cmd.Args, cmd.Env, cmd.Dir = []string{launcherName, string(encoded)}, []string{}, "/"
	cmd.ExtraFiles, cmd.Stdout, cmd.Stderr = files, &stdout, &stderr
	// Its own process group keeps Ctrl-C from reaching the program while the node drains.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}

	runtime.LockOSThread() // Pdeathsig fires when the thread that started the process exits
	defer runtime.UnlockOSThread()
	if err := cmd.Start(); err != nil {
		return nil, cmp.Or(context.Cause(ctx), err)
	}
	watched := make(chan struct{})
	go func() { defer close(watched); cancel(watchIdle(ctx, cmd.Process.Pid, j.Limits.Idle)) }()
	err = cmd.Wait()
	cause := context.Cause(ctx)
	cancel(nil)
	<-watched
	switch {
	case err == nil:
		return stdout.kept.Bytes(), nil
	case cause != nil || cmd.ProcessState == nil:
		return nil, cmp.Or(cause, err)
	}
	return nil, explain(cmd.ProcessState, j.Limits, strings.TrimSpace(stderr.kept.String()))
}

// explain returns the error for a process that has failed.
func explain(state *os.ProcessState, limits Limits, stderr string) error {
	switch signal := state.Sys().(syscall.WaitStatus).Signal(); {
	case signal == syscall.SIGXFSZ:
		return ErrFileSize
	case signal == syscall.SIGKILL && limits.CPU > 0 && state.UserTime()+state.SystemTime() > limits.CPU/2: // the two clocks differ
		return ErrCPU
	case signal == syscall.SIGKILL:
		return errors.New("the program was killed, probably because the machine is out of memory")
	case signal == syscall.SIGSYS:
		return errors.New("a system call filter killed the program; under systemd, update SystemCallFilter from session-manager.service")
	case state.ExitCode() == exitNotStarted:
		return fmt.Errorf("starting the program: %s", stderr)
	}
	return &ExitError{Status: state.String(), Stderr: stderr}
}

// watchIdle returns ErrHung once a process has used no CPU for an interval, or nil when ctx ends.
func watchIdle(ctx context.Context, pid int, interval time.Duration) error {
	clock := int32(^pid<<3 | 2) // the process's CPU clock, as clock_getcpuclockid(3) computes it
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	for previous := (unix.Timespec{}); ; {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
		}
		var used unix.Timespec
		if unix.ClockGettime(clock, &used) == nil && used == previous {
			return ErrHung
		}
		previous = used
	}
}

// prefixWriter keeps the first max bytes that are written to it, and discards the rest.
type prefixWriter struct {
	kept bytes.Buffer
	max  int
}

func (w *prefixWriter) Write(b []byte) (int, error) {
	w.kept.Write(b[:min(len(b), w.max-w.kept.Len())])
	return len(b), nil
}
