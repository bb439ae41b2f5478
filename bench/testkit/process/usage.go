package process

import (
	"errors"
	"fmt"
	"os"
	"syscall"
	"time"

	"github.com/prometheus/procfs"
	"golang.org/x/sys/unix"
)

// tick is the unit of the times in /proc/PID/stat. It is USER_HZ, which is 100 on every Linux system.
const tick = 10 * time.Millisecond

// CPU returns the user and system time that the processes and their descendants have used. Descendants that have exited
// are included if they were reaped, but their time may be up to 20 ms too low.
func CPU(pids ...int) (time.Duration, error) {
	all, err := withDescendants(pids)
	var sum time.Duration
	for _, p := range all {
		sum += p.used
	}
	return sum, err
}

// Resident returns the resident memory of the processes and their descendants, in bytes. Shared pages are counted once
// for each process.
func Resident(pids ...int) (int64, error) {
	all, err := withDescendants(pids)
	if err != nil {
		return 0, err
	}
	var sum int64
	for _, p := range all {
		n, err := resident(p.pid)
		// A child may have exited in the meantime.
		if err != nil && !errors.Is(err, os.ErrNotExist) && !errors.Is(err, syscall.ESRCH) {
			return 0, err
		}
		sum += n
	}
	return sum, nil
}

// Memory returns the memory of the processes and their descendants, in bytes. anonymous is the sum of their anonymous
// pages. files is the largest amount of file-backed pages in any one of them, because they may map the same files.
func Memory(pids ...int) (anonymous, files int64, err error) {
	all, err := withDescendants(pids)
	if err != nil {
		return 0, 0, err
	}
	for _, p := range all {
		proc, err := procfs.NewProc(p.pid)
		if err != nil {
			return 0, 0, err
		}
		sum, err := proc.ProcSMapsRollup()
		if err != nil {
			return 0, 0, err
		}
		anonymous += int64(sum.Anonymous)
		files = max(files, int64(sum.Rss)-int64(sum.Anonymous))
	}
	return anonymous, files, nil
}

// cpuUsage is the CPU time of a process and its reaped children.
type cpuUsage struct {
	pid  int
	used time.Duration
}

// withDescendants returns the processes and their descendants. It fails if one of pids doesn't exist.
func withDescendants(pids []int) ([]cpuUsage, error) {
	procs, err := procfs.AllProcs()
	if err != nil {
		return nil, err
	}
	byPID := make(map[int]cpuUsage)
	children := make(map[int][]int)
	for _, p := range procs {
		s, err := p.Stat()
		if err != nil {
			continue // exited in the meantime
		}
		own, err := cpuClock(p.PID)
		if err != nil {
			continue
		}
		byPID[p.PID] = cpuUsage{p.PID, own + time.Duration(s.CUTime+s.CSTime)*tick}
		children[s.PPID] = append(children[s.PPID], p.PID)
	}
	var all []cpuUsage
	seen := make(map[int]bool)
	for next := pids; len(next) > 0; {
		var after []int
		for _, pid := range next {
			p, ok := byPID[pid]
			if !ok {
				return nil, fmt.Errorf("process %d: %w", pid, os.ErrNotExist)
			}
			if !seen[pid] {
				seen[pid] = true
				all = append(all, p)
				after = append(after, children[pid]...)
			}
		}
		next = after
	}
	return all, nil
}

// cpuClock returns the CPU time of a process with nanosecond resolution. /proc/PID/stat is too coarse for an idle
// process.
func cpuClock(pid int) (time.Duration, error) {
	const schedule = 2 // CPUCLOCK_SCHED, the kind of clock that clock_getcpuclockid(3) returns
	var used unix.Timespec
	err := unix.ClockGettime(int32(^pid<<3|schedule), &used)
	return time.Duration(used.Nano()), err
}

// resident returns the exact sum over the mappings of a process. The counter in /proc/PID/status lags by up to 64 pages
// per thread.
func resident(pid int) (int64, error) {
	p, err := procfs.NewProc(pid)
	if err != nil {
		return 0, err
	}
	sum, err := p.ProcSMapsRollup()
	return int64(sum.Rss), err
}
