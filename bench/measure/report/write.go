package report

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

// Names of the files that Write creates, besides the plots.
const (
	JSONFile     = "report.json"
	MarkdownFile = "report.md"
)

// Write writes the report's JSON, Markdown and plots to dir, creating it if necessary and replacing existing files. A
// plot that can't be drawn is replaced by a note.
func (r *Report) Write(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	var errs []error
	for _, s := range r.Scenarios {
		s.Plots = slices.DeleteFunc(s.Plots, func(p Plot) bool {
			var svg bytes.Buffer
			if err := p.Draw(&svg); err != nil {
				s.Note("Plot %s could not be drawn: %v", p.File, err)
				return true
			}
			errs = append(errs, writeAtomically(filepath.Join(dir, p.File), svg.Bytes()))
			return false
		})
	}
	raw, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return fmt.Errorf("report: %w", err)
	}
	errs = append(errs, writeAtomically(filepath.Join(dir, JSONFile), append(raw, '\n')),
		writeAtomically(filepath.Join(dir, MarkdownFile), []byte(r.Markdown())))
	return errors.Join(errs...)
}

// writeAtomically replaces a file by renaming, so that an interrupted run leaves either the old or the new content.
func writeAtomically(path string, text []byte) error {
	if err := os.WriteFile(path+".new", text, 0o644); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}

// Read reads a report from the JSON file that Write created.
func Read(path string) (*Report, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	r := &Report{}
	if err := json.Unmarshal(raw, r); err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return r, nil
}
