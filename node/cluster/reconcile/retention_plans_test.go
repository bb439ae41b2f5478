package reconcile

import (
	"context"
	"slices"
	"testing"
	"time"

	"session-manager/node/ownership"
)

// planStore records the jobs that apply plans.
type planStore struct {
	fakeStore
	ran []string
}

func (s *planStore) PrunePlans(_ context.Context, job string, _ *ownership.Cliente, _ int) (int64, bool, error) {
	s.ran = append(s.ran, job)
	return 0, false, nil
}

func (s *planStore) ExpireWaits(context.Context, time.Duration, int) (int64, error) {
	s.ran = append(s.ran, "needs_person")
	return 0, nil
}

func TestPlansApplyWhenEventsAreKeptForever(t *testing.T) {
	want := []string{"needs_person", "events", "files", "outbox_items"}
	store := &planStore{}
	for _, j := range (&Retention{Periods: fixedPeriods(0, 0), Store: store}).jobs() {
		if slices.Contains(want, j.table) {
			_, _, _ = j.step(t.Context())
		}
	}
	if !slices.Equal(store.ran, want) {
		t.Errorf("the jobs %q have run, want %q", store.ran, want)
	}
}
