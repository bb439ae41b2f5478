package harness

import (
	"strings"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/process"
)

// LogLines returns the lines of a node's log that contain text.
func LogLines(n *cluster.Node, text string) (lines []string) {
	for line := range strings.Lines(n.Log()) {
		if strings.Contains(line, text) {
			lines = append(lines, strings.TrimSpace(line))
		}
	}
	return lines
}

// CrashReason returns the last panic or fatal error in a node's log.
func CrashReason(n *cluster.Node) string {
	reason := "no reason in the log"
	for line := range strings.Lines(n.Log()) {
		if strings.HasPrefix(line, "panic: ") || strings.HasPrefix(line, "fatal error: ") {
			reason = strings.TrimSpace(line)
		}
	}
	return reason
}

// ResidentMB returns the resident memory of a process in MB.
func ResidentMB(pid int) (float64, error) {
	bytes, err := process.Resident(pid)
	return float64(bytes) / 1e6, err
}
