package reconcile

import (
	"context"
	"maps"
	"testing"
	"time"

	"session-manager/node/store/schema"
)

func TestJobsMatchTheSchema(t *testing.T) {
	want := make(map[string]bool)
	for _, table := range schema.Tables {
		if table.Expiry.Column != "" {
			want[table.Name] = true
		}
		if table.Expiry.Job != "" {
			want[table.Expiry.Job] = true
		}
	}

	got := make(map[string]bool)
	for _, j := range (&Retention{Keep: time.Hour, Events: time.Hour, Store: &fakeStore{}}).jobs() {
		got[j.table] = true
	}
	if !maps.Equal(got, want) {
		t.Errorf("the jobs are\n%v, but schema.Tables declares\n%v", got, want)
	}
}

// tableAgeStore records the age at which each table is pruned.
type tableAgeStore struct {
	fakeStore
	ages map[string]time.Duration
}

func (s *tableAgeStore) PruneTable(_ context.Context, name string, age time.Duration, _ int) (int64, error) {
	s.ages[name] = age
	return 0, nil
}

func TestOnlyTablesThatFollowEventsDependOnTheirRetention(t *testing.T) {
	const day = 24 * time.Hour
	bridged, _ := schema.Find("chatwoot_messages")
	for events, want := range map[time.Duration]time.Duration{time.Minute: bridged.Expiry.Age, 90 * day: 90 * day, 0: 0} {
		store := &tableAgeStore{ages: make(map[string]time.Duration)}
		for _, j := range (&Retention{Events: events, Store: store}).declaredJobs() {
			if _, _, err := j.step(t.Context()); err != nil {
				t.Fatal(err)
			}
		}

		if store.ages[bridged.Name] != want || store.ages["questions"] != 7*day {
			t.Errorf("retention %v: the ages are %v, want %v for %s and a week for questions", events, store.ages, want, bridged.Name)
		}
	}
}
