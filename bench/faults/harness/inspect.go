package harness

import (
	"strings"

	"session-manager/bench/testkit/cluster"
	"session-manager/bench/testkit/process"
)

// LogLines returns the lines of a node's log that hold a text.
func LogLines(n *cluster.Node, text string) (lines []string) {
	for line := range strings.Lines(n.Log()) {
		if strings.Contains(line, text) {
			lines = append(lines, strings.TrimSpace(line))
		}
	}
	return lines
}

// CrashReason returns the line of a log that says of what a process died.
func CrashReason(n *cluster.Node) string {
	said := "it does not say of what"
	for line := range strings.Lines(n.Log()) {
		if strings.HasPrefix(line, "panic: ") || strings.HasPrefix(line, "fatal error: ") {
			said = strings.TrimSpace(line)
		}
	}
	return said
}

// ResidentMB returns how much memory a process has, in MB.
func ResidentMB(pid int) (float64, error) {
	bytes, err := process.Resident(pid)
	return float64(bytes) / 1e6, err
}
