package report

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Markdown renders the full report: a summary of the thresholds, followed by all figures of each scenario.
func (r *Report) Markdown() string {
	var text strings.Builder
	fmt.Fprintf(&text, "# Benchmark report, %s\n\n", r.Started.Format(dateLayout+", 15:04"))
	fmt.Fprintf(&text, "%sMachine: %s%s.\n\nDuration: %s. Random seed: %d.\n\n",
		r.quickWarning(), r.Machine.describe(), r.Machine.costs(), formatDuration(r.Took), r.Seed)
	text.WriteString(r.stolenTime())
	text.WriteString(formatVersions(r.Versions))
	text.WriteString("Each figure is the median of the rounds, with the minimum and maximum in parentheses. Each ratio (×)\n" +
		"compares consecutive measurements from the same round.\n\n")
	if len(r.Others) > 0 {
		text.WriteString("\"Other runs\" lists the medians of the runs below, in that order. \"95% prediction interval\" is the expected\n" +
			"range of a future run's median, based on all runs (Student's t, on a log scale if all medians are positive).\n\n")
		for _, o := range r.Others {
			text.WriteString("- " + o.describe() + "\n")
		}
		text.WriteString("\n")
	}
	text.WriteString("## Targets\n\n")
	text.WriteString(r.Summary())
	for _, s := range r.Scenarios {
		text.WriteString("\n" + s.markdown())
	}
	return text.String()
}

const dateLayout = "2 January 2006"

// quickWarning returns a paragraph that marks a quick run, or "" for a full one.
func (r *Report) quickWarning() string {
	if !r.Quick {
		return ""
	}
	return "**Quick run:** workloads are smaller than the flags ask for, so the figures are only rough estimates.\n\n"
}

// stolenTime returns a paragraph about the CPU time that the host gave to other virtual machines, or "" if that is unknown.
func (r *Report) stolenTime() string {
	var stolen, took, worst float64
	for _, s := range r.Scenarios {
		if s.Stolen != nil && s.Took > 0 {
			stolen += *s.Stolen
			took += s.Took
			worst = max(worst, *s.Stolen/s.Took)
		}
	}

	if took == 0 {
		return ""
	}
	return fmt.Sprintf("The host stole %.1f%% of the CPU time, and %.1f%% in the worst scenario.\n\n", 100*stolen/took, 100*worst)
}

// formatVersions returns a paragraph that lists the versions, or "" if there are none.
func formatVersions(versions map[string]string) string {
	if len(versions) == 0 {
		return ""
	}
	return "Versions: " + joinSorted(versions, " ") + ".\n\n"
}

// describe returns the machine's hardware and operating system.
func (m Machine) describe() string {
	return fmt.Sprintf("%s with %d cores and %s GB of memory (%s, Linux %s)",
		m.CPU, m.Cores, number(float64(m.Memory)/(1<<30)), m.OS, m.Kernel)
}

// costs describes the machine's kernel costs, if they were measured.
func (m Machine) costs() string {
	if m.Call == 0 || m.Touch == 0 {
		return ""
	}
	return fmt.Sprintf(", where a system call takes %s µs and a page fault %s µs", number(m.Call/1000), number(m.Touch/1000))
}

// Summary returns a table of all figures with thresholds, and the number that are met.
func (r *Report) Summary() string {
	t := table{right: []bool{false, false, true, true, true, true, false}}
	t.add("scenario", "figure", "median (range)", "other runs", "95% prediction interval", "target", "result")
	thresholds, met := 0, 0
	var failed []string
	for _, s := range r.Scenarios {
		for _, f := range s.Figures {
			if f.Threshold == nil {
				continue
			}
			thresholds++
			if f.Met() {
				met++
			}
			t.add(s.Name, f.Name, f.measured(), f.formatOthers(), f.formatExpected(), f.formatThreshold(), f.verdict())
		}
		if s.Err != "" {
			failed = append(failed, s.Name)
		}
	}
	text := "No figure has a target.\n"
	if thresholds > 0 {
		text = fmt.Sprintf("%s\n%d of %d targets met.\n", t.String(), met, thresholds)
	}
	if len(failed) > 0 {
		text += "\nScenarios that did not complete: " + strings.Join(failed, ", ") + ".\n"
	}
	return text
}

func (s *Scenario) markdown() string {
	var text strings.Builder
	fmt.Fprintf(&text, "## %s\n\n%s\n\n", s.Name, s.introduction())
	if s.Err != "" {
		fmt.Fprintf(&text, "**This scenario did not complete:**\n\n    %s\n\n", strings.ReplaceAll(strings.TrimSpace(s.Err), "\n", "\n    "))
	}
	if len(s.Params) > 0 {
		text.WriteString("Parameters: " + joinSorted(s.Params, "=") + ". ")
	}
	fmt.Fprintf(&text, "Duration: %s.\n", formatDuration(s.Took))
	if len(s.Figures) > 0 {
		t := table{right: []bool{false, true, true, true, true, false}}
		t.add("figure", "median (range)", "other runs", "95% prediction interval", "target", "result")
		for _, f := range s.Figures {
			t.add(f.Name, f.measured(), f.formatOthers(), f.formatExpected(), f.formatThreshold(), f.verdict())
		}
		text.WriteString("\n" + t.String())
	}
	for _, p := range s.Plots {
		text.WriteString("\n" + p.link())
	}
	if len(s.Notes) > 0 {
		text.WriteString("\n")
		for _, n := range s.Notes {
			text.WriteString("- " + strings.ReplaceAll(strings.TrimSpace(n), "\n", "\n  ") + "\n")
		}
	}
	return text.String()
}

func (p Plot) link() string { return fmt.Sprintf("![%s](%s)\n", p.Title, p.File) }

// joinSorted formats a map in key order, such as "a 1, b 2".
func joinSorted(m map[string]string, sep string) string {
	var words []string
	for _, k := range slices.Sorted(maps.Keys(m)) {
		words = append(words, k+sep+m[k])
	}
	return strings.Join(words, ", ")
}
