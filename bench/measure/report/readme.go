package report

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

const plotsDir = "plots"

// resultsHeading matches the heading of a published digest. Older digests had the date in their heading.
var resultsHeading = regexp.MustCompile(`(?m)^## (Results|Measured on .*)$`)

// Publish writes the digest to the end of a README, replacing an earlier report and keeping the text before it. It puts
// the JSON and the plots in the README's directory, and removes the plots of earlier reports.
func (r *Report) Publish(readme string) error {
	text, err := os.ReadFile(readme)
	if err != nil {
		return err
	}
	intro := resultsHeading.Split(string(text), 2)[0]
	dir := filepath.Dir(readme)
	plots := filepath.Join(dir, plotsDir)
	if err := r.Write(plots); err != nil {
		return err
	}
	body := strings.ReplaceAll("\n"+r.Digest(), "\n#", "\n##")
	current := make(map[string]bool)
	for _, s := range r.Scenarios {
		for _, p := range s.Plots {
			current[p.File] = true
			body = strings.ReplaceAll(body, "]("+p.File+")", "]("+plotsDir+"/"+p.File+")")
		}
	}
	return errors.Join(
		os.Rename(filepath.Join(plots, JSONFile), filepath.Join(dir, JSONFile)),
		os.Remove(filepath.Join(plots, MarkdownFile)),
		writeAtomically(readme, fmt.Appendf(nil, "%s\n%s", strings.TrimRight(intro, "\n"), body)),
		removeStalePlots(plots, current),
	)
}

// removeStalePlots removes the SVG files in dir whose names are not in current.
func removeStalePlots(dir string, current map[string]bool) error {
	files, err := os.ReadDir(dir)
	for _, file := range files {
		if name := file.Name(); filepath.Ext(name) == ".svg" && !current[name] {
			err = errors.Join(err, os.Remove(filepath.Join(dir, name)))
		}
	}
	return err
}
