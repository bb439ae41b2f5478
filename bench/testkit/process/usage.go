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

// tick is the unit of times in /proc/PID/stat: USER_HZ, which Linux shows as 100 everywhere.
const tick = 10 * time.Millisecond

// CPU returns the user and system time that the processes have used up to now, with all that they
// have started: workers count as their master does, and those that have ended do where they
// were waited for, up to 20 ms short.
func CPU(pids ...int) (time.Duration, error) {
	all, err := family(pids)
	var sum time.Duration
	for _, p := range all {
		sum += p.used
	}
	return sum, err
}

// Resident returns the memory that the processes hold at the moment, in bytes, with all that they
// have started. Pages that several of them share count in each.
func Resident(pids ...int) (int64, error) {
	all, err := family(pids)
	if err != nil {
		return 0, err
	}
	var sum int64
	for _, p := range all {
		n, err := resident(p.pid)
		// A child may end meanwhile.
		if err != nil && !errors.Is(err, os.ErrNotExist) && !errors.Is(err, syscall.ESRCH) {
			return 0, err
		}
		sum += n
	}
	return sum, nil
}

// Own returns the memory of the processes and of all that they have started, in bytes: what is anonymous of each, and the mapped pages of
// files. Since they may map the same files, the latter are those of the process that has most.
func Own(pids ...int) (anonymous, files int64, err error) {
	all, err := family(pids)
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

// used is what a process and its ended children have used.
type used struct {
	pid  int
	used time.Duration
}

// family returns the processes and their descendants. One of pids that does not live is an error.
func family(pids []int) ([]used, error) {
	procs, err := procfs.AllProcs()
	if err != nil {
		return nil, err
	}
	living := make(map[int]used)
	children := make(map[int][]int)
	for _, p := range procs {
		s, err := p.Stat()
		if err != nil {
			continue // ended meanwhile
		}
		own, err := clock(p.PID)
		if err != nil {
			continue
		}
		living[p.PID] = used{p.PID, own + time.Duration(s.CUTime+s.CSTime)*tick}
		children[s.PPID] = append(children[s.PPID], p.PID)
	}
	var all []used
	seen := make(map[int]bool)
	for next := pids; len(next) > 0; {
		var after []int
		for _, pid := range next {
			p, ok := living[pid]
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

// clock returns the CPU time of a process in ns. /proc/PID/stat is too coarse for an idle process.
func clock(pid int) (time.Duration, error) {
	const schedule = 2 // Linux's CPUCLOCK_SCHED, the kind of clock that clock_getcpuclockid(3) returns
	var used unix.Timespec
	err := unix.ClockGettime(int32(^pid<<3|schedule), &used)
	return time.Duration(used.Nano()), err
}

// resident reads the exact sum over a process's mappings: the counter in its status lags behind
// by up to 64 pages a thread.
func resident(pid int) (int64, error) {
	p, err := procfs.NewProc(pid)
	if err != nil {
		return 0, err
	}
	sum, err := p.ProcSMapsRollup()
	return int64(sum.Rss), err
}
