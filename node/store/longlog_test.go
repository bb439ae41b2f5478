package store_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

// fillLogs stores events and dead letters of webhook wh_1 for each of 20 accounts. One event in a hundred is a session.status.
func fillLogs(t *testing.T, s *store.Store, events, deadLetters int) {
	t.Helper()
	numbers := "generate_series(1, 20) AS c (n), generate_series(1, %d) AS s (n)"
	if s.DB.Kind() == "sqlite" {
		numbers = "(WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < 20) SELECT n FROM r) AS c, " +
			"(WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL SELECT n + 1 FROM r WHERE n < %d) SELECT n FROM r) AS s"
	}
	for _, statement := range []string{
		"INSERT INTO fences (cliente, generation, revision, node, incarnation) SELECT c.n, 1, 1, 'n1', 'i' FROM " + fmt.Sprintf(numbers, 1),
		`INSERT INTO events (cliente, sequence, id, event, happened_at, payload, node, generation, revision, created_at)
			SELECT c.n, s.n, 'evt_' || c.n || '/' || s.n, CASE WHEN s.n % 100 = 0 THEN 'session.status' ELSE 'message' END, 1, '{}', 'n1', 1, 1,
			s.n * 1000 + c.n FROM ` + fmt.Sprintf(numbers, events),
		`INSERT INTO webhook_deliveries (webhook, cliente, sequence, number, event_id, tries, status, reason, state, events)
			SELECT 'wh_1', c.n, s.n, s.n * 1000 + c.n, 'evt', 1, 0, '', 'dead', '[1]' FROM ` + fmt.Sprintf(numbers, deadLetters),
	} {
		if _, err := s.DB.RawDB.ExecContext(storetest.Context(t), statement); err != nil {
			t.Fatalf("%s: %v", statement, err)
		}
	}
}

// TestLongBacklogIsEstimated checks the estimated number of pending events of a webhook that is far behind.
func TestLongBacklogIsEstimated(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		all := []account.Webhook{
			{ID: "wh_1", Events: []string{"*"}}, {ID: "wh_rare", Events: []string{"session.status"}},
			{ID: "wh_7", Cliente: 7, Events: []string{"*"}},
		}
		for _, w := range all {
			if err := s.Webhooks.PutWebhook(ctx, w, account.StartPoint{}); err != nil { // before the fences, so each log is read from its beginning
				t.Fatal(err)
			}
		}
		n := storetest.Volume(600, 2000) // together, more than webhooks.MaxCount
		fillLogs(t, s, n, n/20)
		if err := s.Webhooks.CountWebhooks(ctx, all); err != nil {
			t.Fatal(err)
		}
		if all[0].Waiting != 20*n || all[0].Dead != n || all[1].Waiting != 20*n/100 || all[2].Waiting != n {
			t.Errorf("waiting: %d, %d and %d; dead: %d", all[0].Waiting, all[1].Waiting, all[2].Waiting, all[0].Dead)
		}
	})
}

// TestSequenceIsFoundByTime checks the search for a time in logs of several lengths, with gaps in their sequences.
func TestSequenceIsFoundByTime(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		fillLogs(t, s, 40, 2) // event n of account c was stored at n*1000 + c
		if _, err := s.DB.Exec(ctx, "DELETE FROM events WHERE sequence > 2 * cliente OR sequence % 7 IN (0, 1, 2)"); err != nil {
			t.Fatal(err)
		}
		for since := int64(1); since < 42; since++ {
			rows, err := s.DB.Query(ctx, storetest.SQL("webhooks.cursorsSinceSQL"), 0, since*1000)
			if err != nil {
				t.Fatal(err)
			}
			for rows.Next() {
				var cliente, sequence int64
				if err := rows.Scan(&cliente, &sequence); err != nil {
					t.Fatal(err)
				}
				var wrong int
				if err := s.DB.Pool.QueryRow(`SELECT count(*) FROM events WHERE cliente = $1 AND (sequence > $2) <> (created_at >= $3)`,
					cliente, sequence, since*1000).Scan(&wrong); err != nil || wrong > 0 {
					t.Errorf("account %d, time %d: got sequence %d, which misplaces %d events, %v", cliente, since, sequence, wrong, err)
				}
			}
			if err := rows.Close(); err != nil {
				t.Fatal(err)
			}
		}
	})
}

// TestCreatingAWebhookDoesNotScanEvents checks that creating a webhook doesn't scan all events since the requested
// time, which would block other writes.
func TestCreatingAWebhookDoesNotScanEvents(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, storetest.NewSQLite(t), "n1")
	for _, statement := range []string{storetest.SQL("webhooks.placeCursorsSQL"), storetest.SQL("webhooks.cursorsSinceSQL")} {
		for _, step := range storetest.PlanOnSQLite(t, s, statement) {
			if strings.Contains(step, "events_created") {
				t.Errorf("%s\n%s", step, statement)
			}
		}
	}
}

func TestWebhookStartsAtATimeInEachLog(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		n := storetest.Volume(100, 2000)
		fillLogs(t, s, n, n/20)
		first := int64(n * 3 / 4)
		if err := s.Webhooks.PutWebhook(ctx, account.Webhook{ID: "wh_2"}, account.StartPoint{Time: time.UnixMicro(first * 1000)}); err != nil {
			t.Fatal(err)
		}
		found, err := s.Deliveries.Cursors(ctx, []ownership.Cliente{1, 20})
		if err != nil || found[1][0].Sequence != first-1 || found[20][0].Sequence != first-1 {
			t.Errorf("got cursors %+v, %v", found, err)
		}
	})
}
