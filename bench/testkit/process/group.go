package process

import (
	"context"
	"time"

	"github.com/prometheus/procfs"

	"session-manager/bench/testkit"
)

// groupTimeout limits the wait for the processes of a group to exit or stop.
const groupTimeout = 10 * time.Second

// GroupGone waits until every process in the group of the latest run has exited. It returns false on timeout.
func (p *Process) GroupGone() bool {
	group := p.PID()
	if group == 0 {
		return true
	}
	ctx, cancel := context.WithTimeout(context.Background(), groupTimeout)
	defer cancel()
	return testkit.AwaitEvery(ctx, pollInterval, "process group to exit", func(context.Context) (bool, string, error) {
		return !groupRunning(group), "still running", nil
	}) == nil
}

// groupRunning reports whether any process of the group has not exited. Signal 0 can't tell, because it also finds
// zombies, and after a kill those wait for process 1 to reap them.
func groupRunning(group int) bool {
	all, _ := procfs.AllProcs() // an unreadable process counts as exited
	for _, p := range all {
		if s, err := p.Stat(); err == nil && s.PGRP == group && !exited(s) {
			return true
		}
	}
	return false
}

// Gone reports whether a process has exited, even if it has not been reaped.
func Gone(pid int) bool {
	p, err := procfs.NewProc(pid)
	if err != nil {
		return true
	}
	s, err := p.Stat()
	return err != nil || exited(s)
}

func exited(s procfs.ProcStat) bool { return s.State == "Z" || s.State == "X" }

// AwaitGone waits until all the processes have exited or ctx is done.
func AwaitGone(ctx context.Context, pids ...int) error {
	return testkit.AwaitEvery(ctx, time.Millisecond, "processes to exit", func(context.Context) (bool, string, error) {
		for _, pid := range pids {
			if !Gone(pid) {
				return false, "still running", nil
			}
		}
		return true, "", nil
	})
}

// AwaitStopped waits until every thread of the processes has stopped after a SIGSTOP. On a busy machine, the thread
// that receives the signal may not be scheduled immediately, and the other threads keep running until it is.
func AwaitStopped(pids ...int) error {
	ctx, cancel := context.WithTimeout(context.Background(), groupTimeout)
	defer cancel()
	return testkit.AwaitEvery(ctx, time.Millisecond, "processes to stop", func(context.Context) (bool, string, error) {
		for _, pid := range pids {
			threads, _ := procfs.AllThreads(pid) // a process that has exited has no threads
			for _, thread := range threads {
				if s, err := thread.Stat(); err == nil && s.State != "T" && !exited(s) {
					return false, "thread in state " + s.State, nil
				}
			}
		}
		return true, "", nil
	})
}
