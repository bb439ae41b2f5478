package report

import (
	"errors"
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
	if a.Quick != b.Quick {
		return "", errors.New("only one of the runs used --quick, so their workloads differ")
	}

	t := table{right: []bool{false, false, true, true, true, true, false}}
	t.add("scenario", "figure", "target", a.Started.Format(runTimeLayout), "95% prediction interval",
		b.Started.Format(runTimeLayout), "result")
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
	if all.all+singles == 0 {
		return "", errors.New("the reports have no figure with a target in common")
	}

	text := fmt.Sprintf("%s\nThe second run reproduced %s figures, including %s ratios. A figure is reproduced if its median is\n"+
		"within the first report's prediction interval or, if there is none, its range over the rounds.\n",
		t.String(), all, ratios)
	if len(a.Others)+1 >= minRuns {
		text += fmt.Sprintf("Each ratio has a 5%% chance of falling outside its interval, so up to %d of %d may do so by chance.\n",
			outliersByChance(ratios.all), ratios.all)
	}
	if singles > 0 {
		text += fmt.Sprintf("Figures not counted because they are measured only once per run and have no range: %d.\n", singles)
	}
	return text + fmt.Sprintf("First run: %s%s.\nSecond run: %s%s.\n", a.Machine.CPU, a.Machine.costs(), b.Machine.CPU,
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
		return true, "reproduced"
	}
	if f.Median() == 0 {
		return false, "differs"
	}
	return false, fmt.Sprintf("%+.1f %%", 100*(other.Median()-f.Median())/math.Abs(f.Median()))
}
