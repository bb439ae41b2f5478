package process

import (
	"context"
	"fmt"
	"syscall"
)

// Signal sends a signal to the whole process group.
func (p *Process) Signal(s syscall.Signal) error {
	if !p.Running() {
		return fmt.Errorf("%s: %w", p.spec.Name, ErrNotRunning)
	}
	if err := syscall.Kill(-p.PID(), s); err != nil {
		return fmt.Errorf("signal %s: %w", p.spec.Name, err)
	}
	return nil
}

// Kill sends SIGKILL and waits for the process to exit. It does nothing if the process isn't running.
func (p *Process) Kill() {
	if r := p.current(); r != nil {
		_ = p.Signal(syscall.SIGKILL) // fails only if the process has already exited
		<-r.done
	}
}

// Terminate sends SIGTERM, waits, and returns the exit code, which is 128+n if signal n killed the process. If ctx is
// done first, Terminate returns an error and the process keeps running.
func (p *Process) Terminate(ctx context.Context) (int, error) {
	if err := p.Signal(syscall.SIGTERM); err != nil {
		return 0, err
	}
	return p.Wait(ctx)
}

// Wait waits for the process to exit, and returns the exit code as Terminate does.
func (p *Process) Wait(ctx context.Context) (int, error) {
	r := p.current()
	if r == nil {
		return 0, fmt.Errorf("%s: %w", p.spec.Name, ErrNotRunning)
	}
	select {
	case <-r.done:
		return r.code, nil
	case <-ctx.Done():
		return 0, fmt.Errorf("%s did not exit: %w\n%s", p.spec.Name, context.Cause(ctx), p.Tail())
	}
}

// Pause suspends the process with SIGSTOP. Its sockets stay open and its clocks keep running.
func (p *Process) Pause() error {
	if err := p.Signal(syscall.SIGSTOP); err != nil {
		return err
	}
	return AwaitStopped(p.PID())
}

// Resume continues a paused process.
func (p *Process) Resume() error { return p.Signal(syscall.SIGCONT) }
