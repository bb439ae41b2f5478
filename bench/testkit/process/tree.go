package process

import (
	"strings"
	"syscall"

	"github.com/prometheus/procfs"
)

// SignalTree sends a signal to those of the process and its descendants whose command line contains match, and returns their IDs. Unlike
// Signal, it reaches descendants that have left the process group, as those of Postgres do.
func (p *Process) SignalTree(s syscall.Signal, match string) (pids []int) {
	if !p.Running() {
		return nil // the process ID may have been reused
	}

	var tree []procfs.Proc
	children := make(map[int][]procfs.Proc)
	all, _ := procfs.AllProcs() // an unreadable process counts as exited
	for _, proc := range all {
		if proc.PID == p.PID() {
			tree = append(tree, proc)
		} else if stat, err := proc.Stat(); err == nil {
			children[stat.PPID] = append(children[stat.PPID], proc)
		}
	}

	for len(tree) > 0 {
		proc := tree[0]
		tree = append(tree[1:], children[proc.PID]...)
		words, _ := proc.CmdLine()
		if strings.Contains(strings.Join(words, " "), match) && syscall.Kill(proc.PID, s) == nil {
			pids = append(pids, proc.PID)
		}
	}
	return pids
}
