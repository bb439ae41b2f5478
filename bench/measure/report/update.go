package report

import (
	"errors"
	"fmt"
	"slices"
	"time"
)

// SeparateRun identifies the run of a scenario that wasn't measured with the rest of its report.
type SeparateRun struct {
	Started  time.Time         `json:"begun"`
	Seed     uint64            `json:"seed"`
	Machine  Machine           `json:"machine"`
	Versions map[string]string `json:"versions"`
}

// Update replaces r's scenarios with those of the same name from another run, and appends that run's other scenarios.
func (r *Report) Update(from *Report) error {
	if from.Quick != r.Quick {
		return errors.New("a quick run and a full run can't be combined")
	}

	for _, s := range from.Scenarios {
		if s.Err != "" {
			return fmt.Errorf("scenario %s did not complete: %s", s.Name, s.Err)
		}
		if s.Run == nil {
			s.Run = &SeparateRun{Started: from.Started, Seed: from.Seed, Machine: from.Machine, Versions: from.Versions}
		}

		if i := slices.IndexFunc(r.Scenarios, func(old *Scenario) bool { return old.Name == s.Name }); i >= 0 {
			r.Scenarios[i] = s
		} else {
			r.Scenarios = append(r.Scenarios, s)
		}
	}
	return nil
}

// introduction says what a scenario measures, and when it ran if that was separately.
func (s *Scenario) introduction() string {
	if s.Run == nil {
		return s.About
	}
	return fmt.Sprintf("%s\n\nMeasured in a separate run on %s, on %s.", s.About, s.Run.Started.Format(dateLayout), s.Run.Machine.describe())
}
