package store_test

import (
	"database/sql"
	"fmt"
	"slices"
	"strings"
	"testing"

	"session-manager/node/account"
	"session-manager/node/store/dump"
	"session-manager/node/store/storetest"
)

// selectRows returns the columns of a query and its rows as sorted text.
func selectRows(t *testing.T, db *sql.DB, query string) (columns, lines []string) {
	t.Helper()
	rows, err := db.Query(query)
	if err != nil {
		t.Fatal(err)
	}
	defer rows.Close()
	if columns, err = rows.Columns(); err != nil {
		t.Fatal(err)
	}
	for rows.Next() {
		values, targets := make([]sql.NullString, len(columns)), make([]any, len(columns))
		for i := range values {
			targets[i] = &values[i]
		}
		if err := rows.Scan(targets...); err != nil {
			t.Fatal(err)
		}
		lines = append(lines, fmt.Sprint(values))
	}
	if err := rows.Err(); err != nil {
		t.Fatal(err)
	}
	slices.Sort(lines)
	return columns, lines
}

// converted lists the columns of schema 20 that the upgrade to 1.0 rewrites or drops.
var converted = map[string][]string{
	"birth":    {"generation", "born", "counted_at"},
	"portings": {"generation", "revision"},
	"settings": {"settings", "online", "watched"},
	"webhooks": {"config"},
}

func TestDataOfSchema20IsKept(t *testing.T) {
	t.Parallel()
	storetest.OnEmpty(t, func(t *testing.T, url string) {
		db := storetest.LoadSchema20(t, url)
		before := map[string][]string{} // the rows of each table, by a query for its columns in schema 20
		for _, table := range []string{
			"known_numbers", "number_forms", "timers", "settings", "files", "webhooks", "birth", "portings", "questions",
			"clientes", "whatsmeow_message_secrets",
		} {
			columns, rows := selectRows(t, db, "SELECT * FROM "+table)
			if len(rows) == 0 {
				t.Fatalf("the test has no row in %s", table)
			}
			columns = slices.DeleteFunc(columns, func(name string) bool { return slices.Contains(converted[table], name) })
			query := "SELECT " + strings.Join(columns, ", ") + " FROM " + table
			_, before[query] = selectRows(t, db, query)
		}

		s, ctx := storetest.Open(t, url, "n2"), storetest.Context(t)
		for query, want := range before {
			if _, got := selectRows(t, db, query); !slices.Equal(got, want) {
				t.Errorf("%s: %q, want %q", query, got, want)
			}
		}

		// The methods that read newer columns must also work on these rows.
		checkEntries(ctx, t, s)
		if dead, err := s.Deliveries.DeadLetters(ctx, "wh_1", 0, 0, 9); len(dead) != 1 || dead[0].Sequence() != 4 || dead[0].Tries != 9 {
			t.Errorf("dead letters %+v, %v", dead, err)
		}
		if w, err := s.Webhooks.Webhook(ctx, "wh_1"); err != nil || w.Secret != "whsec_" || w.MaxAttempts != 0 || w.UserIDInFrom {
			t.Errorf("webhook %+v, %v", w, err)
		}
		if l, err := s.Deliveries.DeadLetters(ctx, "wh_1", 0, 0, 10); err != nil || len(l) != 1 || l[0].Tries != 9 {
			t.Errorf("dead letters %+v, %v", l, err)
		}
		want := account.Settings{MarkRead: true, SendPace: 1500, Online: true, Watched: "5491100000002@s.whatsapp.net"}
		if got, err := s.Settings.Settings(ctx, 5); err != nil || got != want {
			t.Errorf("settings %+v, %v", got, err)
		}
		if version, err := s.WebVersions.WebVersion(ctx); err != nil || version != "" {
			t.Errorf("web version %q, %v", version, err)
		}
		if check, err := s.Backups.CheckFile(ctx); err != nil || check != dump.SameFile {
			t.Errorf("the upgraded store counts as a copy: %v, %v", check, err)
		}
		sweepAll(t, s, 2)
		a, _ := storetest.Acquire(t, s, 5, 21)
		checkDevice(ctx, t, a)
		if limits, err := a.Restrictions.ChatLimits(ctx); err != nil || !limits.End(fixtureTime).IsZero() {
			t.Errorf("limits on new chats %v, %v", limits, err)
		}
	})
}
