package report

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestPublish(t *testing.T) {
	dir := t.TempDir()
	readme := filepath.Join(dir, "README.md")
	if err := os.WriteFile(readme, []byte("# How\n\nIt says how.\n\n## Measured on 1 May 2026, 10:30\n\nOld.\n"), 0o644); err != nil {
		t.Fatal(err)
	}
	r := example()
	for range 2 { // the second call replaces the first report
		if err := r.Publish(readme); err != nil {
			t.Fatal(err)
		}
	}
	text, err := os.ReadFile(readme)
	if err != nil {
		t.Fatal(err)
	}
	if !strings.HasPrefix(string(text), "# How\n\nIt says how.\n\n## Results\n\n") {
		t.Errorf("README starts with\n%.200s\nwant the introduction and then the report", text)
	}
	for _, once := range []string{"\n## Results\n", "Measured on ", "\n### status\n", "](plots/status.svg)"} {
		if n := strings.Count(string(text), once); n != 1 {
			t.Errorf("got %d occurrences of %q, want 1", n, once)
		}
	}
	var files []string
	for _, pattern := range []string{"*", "plots/*"} {
		found, _ := filepath.Glob(filepath.Join(dir, pattern))
		for _, f := range found {
			files = append(files, strings.TrimPrefix(f, dir+"/"))
		}
	}
	if got := strings.Join(files, " "); got != "README.md plots report.json plots/placement.svg plots/status.svg" {
		t.Errorf("files: %s", got)
	}
	reread, err := Read(filepath.Join(dir, JSONFile))
	if err != nil || reread.Seed != r.Seed {
		t.Errorf("%+v, %v", reread, err)
	}
}

func TestPublishRemovesOnlyStalePlots(t *testing.T) {
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, plotsDir), 0o755); err != nil {
		t.Fatal(err)
	}
	kept := map[string]bool{"README.md": true, "logo.svg": true, "plots/notes.txt": true, "plots/status.svg": true, "plots/stale.svg": false}
	for name := range kept {
		if err := os.WriteFile(filepath.Join(dir, name), nil, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if err := example().Publish(filepath.Join(dir, "README.md")); err != nil {
		t.Fatal(err)
	}
	for name, want := range kept {
		if _, err := os.Stat(filepath.Join(dir, name)); (err == nil) != want {
			t.Errorf("%s: exists is %v, want %v", name, err == nil, want)
		}
	}
}
