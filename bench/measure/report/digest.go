package report

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// Digest returns the results section of a README. It presents this run alone, without thresholds: the machine, and for
// each scenario its main figures and its plots.
func (r *Report) Digest() string {
	var text strings.Builder
	fmt.Fprintf(&text, "# Results\n\n%sMeasured on %s in a single run of %s, on %s.\n\n",
		r.quickWarning(), r.Started.Format(dateLayout), formatDuration(r.Took), r.Machine.describe())
	text.WriteString(r.stolenTime())
	thirdParty := maps.Clone(r.Versions)
	delete(thirdParty, ProductVersion)
	delete(thirdParty, FormerVersion)
	text.WriteString(formatVersions(thirdParty))
	fmt.Fprintf(&text, "Each ratio (×) compares measurements from the same round. [%s](%s) contains all figures.\n", JSONFile, JSONFile)
	text.WriteString(r.zeroCountSummary())
	for _, s := range r.Scenarios {
		text.WriteString(s.digest())
	}
	return text.String()
}

// zeroCountSummary returns a sentence about the counts that must be zero, or "" if there are none.
func (r *Report) zeroCountSummary() string {
	all, zero := 0, 0
	for _, s := range r.Scenarios {
		for _, f := range s.Figures {
			if f.mustBeZero() {
				all++
				if f.alwaysZero() {
					zero++
				}
			}
		}
	}
	const counts = "counts that must be zero, such as lost or duplicated messages,"
	switch {
	case all == 0:
		return ""
	case zero == all && slices.ContainsFunc(r.Scenarios, func(s *Scenario) bool { return s.Err != "" }):
		return fmt.Sprintf("\nAll %d %s were zero in the scenarios that completed.\n", all, counts)
	case zero == all:
		return fmt.Sprintf("\nAll %d %s were zero in every round.\n", all, counts)
	}
	return fmt.Sprintf("\nOf the %d %s the tables show the %d not confirmed as zero in every round.\n", all, counts, all-zero)
}

// digest returns the scenario's section of the digest, or "" if it has nothing to show.
func (s *Scenario) digest() string {
	var body strings.Builder
	if s.Err != "" {
		body.WriteString("\n**This scenario did not complete.**\n")
	}
	t := table{right: []bool{false, true, true}, narrow: true}
	t.add("figure", "median", "range over the rounds")
	for _, f := range s.Figures {
		if !f.isPublished() {
			continue
		}
		switch lo, hi := f.Spread(); len(f.Values) {
		case 0:
			t.add(f.Name, "not measured", "–")
		case 1:
			t.add(f.Name, withUnit(f.Median(), f.Unit), "measured once")
		default:
			t.add(f.Name, withUnit(f.Median(), f.Unit), number(lo)+" – "+withUnit(hi, f.Unit))
		}
	}
	if len(t.rows) > 1 {
		body.WriteString("\n" + t.String())
	}
	if len(s.Plots) > 0 {
		body.WriteString("\n")
	}
	for _, p := range s.Plots {
		body.WriteString(p.link())
	}
	if body.Len() == 0 {
		return ""
	}
	return fmt.Sprintf("\n## %s\n\n%s\n%s", s.Name, s.introduction(), &body)
}

// isPublished reports whether f gets a row in the digest.
func (f Figure) isPublished() bool {
	if f.mustBeZero() {
		return !f.alwaysZero()
	}
	return f.Threshold != nil || f.Main
}

func (f Figure) mustBeZero() bool {
	return f.Threshold != nil && !f.Threshold.AtLeast && f.Threshold.Value == 0
}

// alwaysZero reports whether f was measured and was zero in every round. The median would hide a single bad round.
func (f Figure) alwaysZero() bool {
	lo, hi := f.Spread()
	return len(f.Values) > 0 && lo == 0 && hi == 0
}
