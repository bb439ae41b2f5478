package reconcile

import (
	"context"
	"errors"
	"maps"
	"testing"
	"time"

	"session-manager/node/cluster/retention"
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
	for _, j := range (&Retention{Store: &fakeStore{}}).jobs() {
		got[j.table] = true
	}
	if !maps.Equal(got, want) {
		t.Errorf("the jobs are\n%v, but schema.Tables declares\n%v", got, want)
	}
}

func fixedPeriods(events, keys time.Duration) func(context.Context) (retention.Periods, error) {
	return func(context.Context) (retention.Periods, error) {
		return retention.Periods{Events: events, Keys: keys}, nil
	}
}

func TestEachBatchUsesTheRetentionInForce(t *testing.T) {
	const week = 7 * 24 * time.Hour
	const rows = 3 * cleanBatch
	store := &fakeStore{events: rows, excess: rows, files: rows, outbox: rows, deadLetters: rows, sends: rows}
	r := &Retention{Store: store}
	jobs := r.jobs()

	failing := func(context.Context) (retention.Periods, error) {
		return retention.Periods{Events: week, Keys: week}, errors.New("etcd is unavailable")
	}
	for _, r.Periods = range []func(context.Context) (retention.Periods, error){fixedPeriods(week, week), fixedPeriods(0, 0), failing} {
		for _, j := range jobs {
			switch j.table {
			case "events", "files", "outbox_items", "dead_letters", "sends":
				_, _, _ = j.step(t.Context())
			}
		}
	}

	for i, left := range []int64{store.events, store.excess, store.files, store.outbox, store.deadLetters, store.sends} {
		if left != rows-cleanBatch {
			t.Errorf("job %d has deleted %d rows, want only the first batch", i, rows-left)
		}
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
		for _, j := range (&Retention{Periods: fixedPeriods(events, 0), Store: store}).declaredJobs() {
			if _, _, err := j.step(t.Context()); err != nil {
				t.Fatal(err)
			}
		}

		if store.ages[bridged.Name] != want || store.ages["questions"] != 7*day {
			t.Errorf("retention %v: the ages are %v, want %v for %s and a week for questions", events, store.ages, want, bridged.Name)
		}
	}
}
