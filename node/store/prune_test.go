package store_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/storetest"
)

func TestOldSendsArePruned(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx, now := storetest.Open(t, url, "n1"), storetest.Context(t), time.Now()
		for key, row := range map[string]struct{ created, acknowledged time.Duration }{ // ages; 0 means never
			"new and unknown":          {time.Minute, 0},
			"new and done":             {time.Minute, time.Minute},
			"old, done a moment ago":   {48 * time.Hour, time.Minute}, // the caller retried it
			"old and unknown, in time": {23 * time.Hour, 0},
			"old and unknown":          {25 * time.Hour, 0},
			"old and done":             {25 * time.Hour, 25 * time.Hour},
			"older":                    {72 * time.Hour, 71 * time.Hour},
		} {
			done, at := row.acknowledged > 0, int64(0)
			if done {
				at = database.Micros(now.Add(-row.acknowledged))
			}
			if _, err := s.DB.Exec(ctx,
				"INSERT INTO sends (cliente, key, message_id, body_hash, done, sent_at, created_at) VALUES ($1, $2, 'M', $3, $4, $5, $6)",
				5, key, make([]byte, 32), done, at, database.Micros(now.Add(-row.created))); err != nil {
				t.Fatal(err)
			}
		}
		for i, want := range []int64{2, 1, 0} {
			if n, err := s.Pruner.PruneSends(ctx, 24*time.Hour, 2); n != want || err != nil {
				t.Errorf("call %d: pruned %d, %v; want %d", i, n, err, want)
			}
		}
		left := storetest.Column(t, s, "SELECT key FROM sends ORDER BY key")
		if want := []string{"new and done", "new and unknown", "old and unknown, in time", "old, done a moment ago"}; !slices.Equal(left, want) {
			t.Errorf("left: %q", left)
		}
	})
}

// TestOldHeartbeatsArePruned checks that the heartbeats of silent processes are deleted. Heartbeats that a successor
// may be waiting for stay, even if an older release wrote them without touched_at.
func TestOldHeartbeatsArePruned(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		ctx := storetest.Context(t)
		running, ended, stopped := storetest.Open(t, url, "running"), storetest.Open(t, url, "ended"), storetest.Open(t, url, "stopped")
		_, runningErr := running.Heartbeats.Poll(ctx)
		_, endedErr := ended.Heartbeats.Poll(ctx)
		for _, err := range []error{runningErr, endedErr, ended.Heartbeats.EndHeartbeat(ctx),
			stopped.Heartbeats.MarkAllStopped(ctx, ownership.Token{Generation: 1, Revision: 9})} {
			if err != nil {
				t.Fatal(err)
			}
		}
		for name, at := range map[string]string{"'silent'": "1", "'older version'": "(extract(epoch FROM clock_timestamp()) * 1000000)::bigint"} {
			insert := "INSERT INTO notes (incarnation, node, noted_at, stopped_generation, stopped_revision) VALUES (%s, 'n', %s, 0, 0)"
			if _, err := running.DB.Exec(ctx, fmt.Sprintf(insert, name, at)); err != nil {
				t.Fatal(err)
			}
		}
		if n, err := running.Pruner.PruneHeartbeats(ctx, time.Hour); n != 1 || err != nil {
			t.Errorf("pruned %d, %v; want 1", n, err)
		}
		if left := storetest.Column(t, running, "SELECT incarnation FROM notes ORDER BY incarnation"); !slices.Equal(left,
			[]string{ended.DB.Process.Incarnation, running.DB.Process.Incarnation, stopped.DB.Process.Incarnation, "older version"}) {
			t.Errorf("left: %q", left)
		}
	})
}
