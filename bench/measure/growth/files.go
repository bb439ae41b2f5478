package growth

import (
	"context"
	"errors"
	"path/filepath"
	"slices"
	"strings"

	"session-manager/bench/faults"
	"session-manager/bench/faults/harness"
	"session-manager/bench/measure"
	"session-manager/bench/measure/report"
	"session-manager/bench/testkit/upload"
)

// FilesFaults measures file delivery while nodes and media hosts fail, and has a phone validate each message type.
type FilesFaults struct {
	Files int    `default:"200" help:"Minimum number of files to send in the kill and rolling restart tests."`
	Size  int64  `default:"1000000" help:"Size of each of those files, in bytes."`
	Large int64  `default:"50000000" help:"Size of the files sent while media hosts fail, in bytes."`
	Form  string `default:"multipart" enum:"multipart,json" help:"Request encoding for files: ${enum}."`
}

// Name implements [measure.Scenario].
func (f *FilesFaults) Name() string { return "files-faults" }

// About implements [measure.Scenario].
func (f *FilesFaults) About() string {
	return "Checks that each file arrives exactly once while the owner node is killed, nodes restart and media hosts fail, and that " +
		"an emulated phone accepts every message type."
}

// fileFigures lists the name prefixes of the figures that are reported even if they meet their thresholds.
var fileFigures = []string{"files", "total upload size", "uploads in flight", "failed requests", "failed sends",
	"send latency", "message types", "problems"}

// Run implements [measure.Scenario].
func (f *FilesFaults) Run(ctx context.Context, env measure.Env, into *report.Scenario) error {
	files := f.Files
	if env.Quick {
		files = min(files, 60)
	}
	scenarios := []struct {
		name string
		size int64
	}{{"kinds", 0}, {"files-hosts", f.Large}, {"files-kill", f.Size}, {"files-rolling", f.Size}}
	for i, s := range scenarios {
		env.Step(i, len(scenarios), s.name)
		r := faults.Measure(ctx, s.name, harness.Options{
			BinDir: env.BinDir, Dir: filepath.Join(env.Dir, s.name), Seed: env.Seed, Many: files, Size: s.size, Form: upload.Form(f.Form)})
		if r.Err != "" {
			return errors.New(r.Err)
		}
		missed := false
		for _, figure := range r.Figures {
			missed = missed || !figure.Met()
			if !figure.Met() || slices.ContainsFunc(fileFigures, func(t string) bool { return strings.HasPrefix(figure.Name, t) }) {
				figure.Name = reportName(s.name, figure.Name)
				into.Figures = append(into.Figures, figure)
			}
		}
		if missed {
			for _, note := range r.Notes {
				into.Note("%s: %s", s.name, note)
			}
		}
	}
	return nil
}
