package process

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// SignalTree sends a signal to those of the process and its descendants whose command line contains match, and returns their IDs. Unlike
// Signal, it reaches descendants that have left the process group, as those of Postgres do.
func (p *Process) SignalTree(s syscall.Signal, match string) []int {
	if !p.Running() {
		return nil // the process ID may have been reused
	}
	return signalTree(p.PID(), s, match)
}

// signalTree treats a process that it can't read as one that has exited.
func signalTree(pid int, s syscall.Signal, match string) (pids []int) {
	lists, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", pid))
	for _, list := range lists {
		children, _ := os.ReadFile(list)
		for field := range strings.FieldsSeq(string(children)) {
			if child, err := strconv.Atoi(field); err == nil {
				pids = append(pids, signalTree(child, s, match)...)
			}
		}
	}

	line, err := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid))
	if err == nil && strings.Contains(strings.ReplaceAll(string(line), "\x00", " "), match) && syscall.Kill(pid, s) == nil {
		pids = append(pids, pid)
	}
	return pids
}
