package process

import (
	"os"
	"strings"
)

// Log returns the output of all runs of the process, or "" if the log can't be read.
func (p *Process) Log() string {
	out, _ := readFrom(p.spec.Log, 0)
	return out
}

// Tail returns the last lines of the log, each prefixed with the name of the process.
func (p *Process) Tail() string {
	out, err := readFrom(p.spec.Log, 0)
	if err != nil {
		return "  " + p.spec.Name + " | " + err.Error()
	}
	lines := strings.Split(strings.TrimRight(out, "\n"), "\n")
	lines = lines[max(0, len(lines)-tailLines):]
	return "  " + p.spec.Name + " | " + strings.Join(lines, "\n  "+p.spec.Name+" | ")
}

// ReadyLine finds the complete line that our programs print once they are serving, and returns its fields. For example,
// "ready listen=ADDR" yields {"listen": "ADDR"}.
func ReadyLine(out string) (map[string]string, bool) {
	for line := range strings.Lines(out) {
		rest, ok := strings.CutPrefix(line, "ready ")
		if !ok || !strings.HasSuffix(line, "\n") {
			continue
		}
		fields := make(map[string]string)
		for field := range strings.FieldsSeq(rest) {
			key, value, _ := strings.Cut(field, "=")
			fields[key] = value
		}
		return fields, true
	}
	return nil, false
}

func readFrom(path string, offset int64) (string, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	return string(raw[min(offset, int64(len(raw))):]), nil
}
