package crash

import (
	"regexp"
	"strings"

	"session-manager/node/ownership"
)

// Label is the pprof label that identifies the account that a goroutine works for.
const Label = "cliente"

// Traceback is the GODEBUG setting that adds labels to crash reports. The program sets it in its own environment at
// startup, because //go:debug doesn't support it.
const Traceback = "tracebacklabels=1"

// runningHeader matches the header line of the goroutine that crashed. A panic value can't imitate it, because the
// runtime indents all lines of the value after the first.
var runningHeader = regexp.MustCompile(`^goroutine \d+ (?:gp=\S+ m=\S+ (?:mp=\S+ )?)?\[running[^\]{]*labels:\{(.*)\}[^\]]*\]:$`)

// accountLabel matches the account among a goroutine's labels.
var accountLabel = regexp.MustCompile(`"` + Label + `": "(\d+)"`)

// Blame returns the account of the goroutine that crashed, and a one-line cause. ok is false if the report blames no
// account.
//
// A report starts with "panic: " for a panic, and with the goroutine's header for unrecoverable errors such as
// concurrent misuse of a map or lock. All other reports, including out of memory, start with the runtime's stack; of
// those, only a stack overflow is the goroutine's fault. The runtime doesn't write its "fatal error: " line to this
// file.
func Blame(report string) (c ownership.Cliente, cause string, ok bool) {
	lines := strings.Split(strings.TrimLeft(report, "\n"), "\n")
	if cause = causeOf(lines); cause == "" {
		return 0, "", false
	}
	for _, line := range lines {
		if !strings.HasPrefix(line, "goroutine ") {
			continue
		}
		labels := runningHeader.FindStringSubmatch(line)
		if labels == nil {
			return 0, "", false
		}
		name := accountLabel.FindStringSubmatch(labels[1])
		if name == nil {
			return 0, "", false
		}
		c, err := ownership.ParseCliente(name[1])
		return c, cause, err == nil
	}
	return 0, "", false
}

// causeOf describes what the goroutine did wrong, or returns "" if the crash was not its fault.
func causeOf(lines []string) string {
	lineAt := func(i int) string {
		if i < len(lines) {
			return lines[i]
		}
		return ""
	}
	switch {
	case strings.HasPrefix(lines[0], "panic: "):
		return lines[0]
	case strings.HasPrefix(lines[0], "goroutine "):
		for _, fatal := range []string{"internal/runtime/maps.fatal(", "internal/sync.fatal(", "sync.fatal("} {
			if strings.HasPrefix(lineAt(1), fatal) {
				return "fatal error: concurrent map access or misuse of a lock"
			}
		}
	case lines[0] == "runtime stack:" && strings.HasPrefix(lineAt(1), "runtime.throw(") && strings.HasPrefix(lineAt(3), "runtime.newstack("):
		return "fatal error: stack overflow"
	}
	return ""
}
