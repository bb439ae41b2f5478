package report

import (
	"fmt"
	"math"
)

// Compare returns a table of a's figures that have a threshold and were measured in both reports. It shows whether b
// reproduces each one, meaning that b's median lies within a's expected range. It rejects a run that a already
// includes, since that run has shaped the range.
func Compare(a, b *Report) (string, error) {
	if a.hasRun(b.Started) {
		return "", fmt.Errorf("the first report already includes the run of %s; compare an independent run",
			b.Started.Format(runTimeLayout))
	}
	t := table{right: []bool{false, false, true, true, true, true, false}}
	t.add("scenario", "what", "bar", a.Started.Format(runTimeLayout), "95 of 100 runs", b.Started.Format(runTimeLayout), "")
	var all, ratios tally
	singles := 0
	for _, s := range a.Scenarios {
		for _, f := range s.Figures {
			other, ok := b.figure(s.Name, f.Name)
			if f.Threshold == nil || !ok || len(f.Values) == 0 || len(other.Values) == 0 {
				continue
			}
			same, verdict := f.reproducedBy(other)
			t.add(s.Name, f.Name, f.formatThreshold(), f.measured(), f.formatExpected(), other.measured(), verdict)
			if _, _, ok := f.ExpectedRange(); !ok && len(f.Values) == 1 {
				singles++
				continue
			}
			all.count(same)
			if f.Unit == "x" {
				ratios.count(same)
			}
		}
	}
	text := fmt.Sprintf("%s\n%s figures are the same, among them %s ratios: medians of the second run within what the first states.\n",
		t.String(), all, ratios)
	if len(a.Others)+1 >= minRuns {
		text += fmt.Sprintf("Each ratio has its chance of 1 in 20 to lie outside: up to %d of %d do in 95 of 100 runs.\n",
			outliersByChance(ratios.all), ratios.all)
	}
	if singles > 0 {
		text += fmt.Sprintf("%d others are measured once a run: no spread is stated.\n", singles)
	}
	return text + fmt.Sprintf("The first ran on %s%s; the second on %s%s.\n", a.Machine.CPU, a.Machine.costs(), b.Machine.CPU,
		b.Machine.costs()), nil
}

// tally counts the reproduced figures among all compared.
type tally struct{ same, all int }

func (t *tally) count(same bool) {
	t.all++
	if same {
		t.same++
	}
}

func (t tally) String() string { return fmt.Sprintf("%d of %d", t.same, t.all) }

func (r *Report) figure(scenario, name string) (Figure, bool) {
	for _, s := range r.Scenarios {
		for _, f := range s.Figures {
			if s.Name == scenario && f.Name == name {
				return f, true
			}
		}
	}
	return Figure{}, false
}

// reproducedBy reports whether another measurement's median lies within f's expected range. If not, verdict is the
// relative difference of the medians.
func (f Figure) reproducedBy(other Figure) (same bool, verdict string) {
	if lo, hi, _ := f.ExpectedRange(); lo <= other.Median() && other.Median() <= hi {
		return true, "same"
	}
	if f.Median() == 0 {
		return false, "differs"
	}
	return false, fmt.Sprintf("%+.1f %%", 100*(other.Median()-f.Median())/math.Abs(f.Median()))
}
