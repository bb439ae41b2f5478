package reconcile

import (
	"context"
	"testing"
	"time"
)

// fileAgeStore records the age at which the keys of files are deleted.
type fileAgeStore struct {
	fakeStore
	fileAge time.Duration
}

func (s *fileAgeStore) PruneFiles(_ context.Context, age time.Duration, _ int) (int64, error) {
	s.fileAge = age
	return 0, nil
}

func TestFilesAndLongLogsFollowTheRetention(t *testing.T) {
	const day = 24 * time.Hour
	for events, wantFileAge := range map[time.Duration]time.Duration{7 * day: 35 * day, 90 * day: 90 * day, 0: 0} {
		store := &fileAgeStore{fakeStore: fakeStore{excess: 1}}
		for _, j := range (&Retention{Periods: fixedPeriods(events, 0), Store: store}).jobs() {
			if j.table != "events" && j.table != "files" {
				continue
			}
			if _, _, err := j.step(t.Context()); err != nil {
				t.Fatal(err)
			}
		}

		if isTrimmed := store.excess == 0; store.fileAge != wantFileAge || isTrimmed != (events > 0) {
			t.Errorf("retention %v: files are deleted after %v, want %v; trimmed: %v", events, store.fileAge, wantFileAge, isTrimmed)
		}
	}
}
