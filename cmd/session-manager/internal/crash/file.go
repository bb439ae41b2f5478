package crash

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strings"
	"time"

	"session-manager/node/lib/platform"
	"session-manager/node/ownership"
)

const (
	// reportsDir is the subdirectory of the data directory that holds crash reports. A report is named after the
	// process that wrote it, and gets handledSuffix once it has been handled.
	reportsDir    = "crashes"
	handledSuffix = ".judged"
	// reservedBytes is preallocated so that a report can be written even if the disk is full.
	reservedBytes = 64 << 10
	// maxReadBytes limits how much of a report is read. The relevant part comes first.
	maxReadBytes = 1 << 20
	// maxKeptReports is the number of handled reports that are kept for operators.
	maxKeptReports = 16
)

// Incident describes a crash and the account that caused it.
type Incident struct {
	Cliente ownership.Cliente
	Process ownership.Process // the process that crashed
	Ago     time.Duration     // time since the crash
	Cause   string            // the first line of the report
}

// QuarantineStore records incidents where all nodes can see them.
type QuarantineStore interface {
	// Quarantine records an incident and returns the account's remaining quarantine time, or 0 if it is already over.
	// Repeated calls for the same process count once.
	Quarantine(ctx context.Context, c Incident) (remaining time.Duration, err error)
}

// SetOutput directs this process's crash report to a file in the data directory, and returns the file's path.
func SetOutput(dir string, p ownership.Process) (file string, err error) {
	file = filepath.Join(dir, reportsDir, p.Incarnation)
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		return "", fmt.Errorf("crash reports: %w", err)
	}
	f, err := os.OpenFile(file, os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o600)
	if err != nil {
		return "", fmt.Errorf("crash reports: %w", err)
	}
	defer f.Close()                            // the runtime duplicates the descriptor
	_ = platform.Preallocate(f, reservedBytes) // not all file systems support this
	if err := debug.SetCrashOutput(f, debug.CrashOptions{}); err != nil {
		return "", fmt.Errorf("crash reports: %w", err)
	}
	return file, nil
}

// HandleReport quarantines the account, if any, that is blamed by the report that process p left in file. An empty
// report means that the process was killed or exited by itself.
func HandleReport(ctx context.Context, file string, p ownership.Process, store QuarantineStore, log *slog.Logger) error {
	report, crashedAt, err := readReport(file)
	if err != nil || report == "" {
		return err
	}
	c, cause, ok := Blame(report)
	if !ok {
		log.Error("node process crashed; no account was identified as the cause",
			"incarnation", p.Incarnation, "report", file+handledSuffix)
		return markHandled(file)
	}
	remaining, err := store.Quarantine(ctx, Incident{Cliente: c, Process: p, Ago: time.Since(crashedAt), Cause: cause})
	if err != nil {
		return fmt.Errorf("quarantining account %s for the crash of %s: %w", c, p.Incarnation, err)
	}
	log.Error("node process crashed on data from WhatsApp; quarantined the account, others are unaffected",
		"cliente", c, "incarnation", p.Incarnation, "rest", remaining.Round(time.Second).String(), "cause", cause, "report", file+handledSuffix)
	return markHandled(file)
}

// HandleReports handles the reports that earlier processes left in the data directory, and deletes empty and old ones.
// The current process p must have exclusive use of the directory.
func HandleReports(ctx context.Context, dir string, p ownership.Process, store QuarantineStore, log *slog.Logger) error {
	entries, err := os.ReadDir(filepath.Join(dir, reportsDir))
	if os.IsNotExist(err) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("crash reports: %w", err)
	}
	var old []string // names start with a timestamp, so sorting puts the oldest first
	for _, entry := range entries {
		file := filepath.Join(dir, reportsDir, entry.Name())
		switch {
		case entry.Name() == p.Incarnation:
		case strings.HasSuffix(entry.Name(), handledSuffix):
			old = append(old, file)
		default:
			if err := HandleReport(ctx, file, ownership.Process{Node: p.Node, Incarnation: entry.Name()}, store, log); err != nil {
				return err
			}
			if info, err := os.Stat(file); err == nil && info.Size() == 0 {
				_ = os.Remove(file)
			} else if err != nil {
				old = append(old, file+handledSuffix)
			}
		}
	}
	slices.Sort(old)
	for _, file := range old[:max(0, len(old)-maxKeptReports)] {
		_ = os.Remove(file)
	}
	return nil
}

// BlamesAccount reports whether an earlier process left a report in the data directory that blames an account.
func BlamesAccount(dir, incarnation string) bool {
	for _, suffix := range []string{"", handledSuffix} { // in this order, because a watcher may be renaming it
		if report, _, _ := readReport(filepath.Join(dir, reportsDir, incarnation+suffix)); report != "" {
			_, _, ok := Blame(report)
			return ok
		}
	}
	return false
}

// readReport returns a report and the time it was written. A report that was already handled or deleted reads as empty.
func readReport(file string) (report string, crashedAt time.Time, err error) {
	f, err := os.Open(file)
	if os.IsNotExist(err) {
		return "", time.Time{}, nil
	}
	if err != nil {
		return "", time.Time{}, err
	}
	defer f.Close()
	info, err := f.Stat()
	if err != nil {
		return "", time.Time{}, err
	}
	text := make([]byte, min(info.Size(), maxReadBytes))
	n, err := f.ReadAt(text, 0)
	if n < len(text) {
		return "", time.Time{}, err
	}
	return string(text), info.ModTime(), nil
}

// markHandled renames a handled report. The watcher and the restarted node may race here.
func markHandled(file string) error {
	if err := os.Rename(file, file+handledSuffix); err != nil && !os.IsNotExist(err) {
		return err
	}
	return nil
}
