package store

import (
	"database/sql"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"testing"

	"github.com/pressly/goose/v3"

	"session-manager/node/account"
	"session-manager/node/store/dump"
)

// schema20Rows fills every table and column that migrations 13 to 20 added. The data of 700ff08 has rows in the older tables.
const schema20Rows = `
INSERT INTO known_numbers (cliente, lid, pn) VALUES (5, '900000000002', '5491100000002');
INSERT INTO number_forms (asked, known, checked_at) VALUES ('541100000002', '5491100000002', 1796126400000000);
INSERT INTO timers (cliente, chat, seconds, set_at) VALUES (5, '5491100000002@s.whatsapp.net', 86400, 1796126400000000);
UPDATE settings SET online = true, watched = '5491100000002@s.whatsapp.net';
INSERT INTO files (cliente, id, sender, chat, mine, sent_at, message, created_at)
	VALUES (5, 'FILE', '900000000002@lid', '900000000002@lid', false, 1796126400000000, 'protobuf', 1796126400000000);
UPDATE webhooks SET failing_since = 1796126400000000, last_answer = 'status 500';
UPDATE birth SET counter = 7, counted_at = 1796126400000000, backup = 'accepted';
INSERT INTO portings (jid, cliente, stage, place, run, generation, revision, shared_until)
	VALUES ('5491100000001:1@s.whatsapp.net', 5, 'started', '/srv/gateway.db', 'run-1', 1, 10, 1796126400000000);
INSERT INTO questions (cliente, chat, message, asked_at) VALUES (5, '5491100000002@s.whatsapp.net', '3EB0DONE', 1796126400000000);
`

// loadSchema20 fills an empty database as release 03a8744c would, and returns a connection to it.
func loadSchema20(t *testing.T, url string) *sql.DB {
	t.Helper()
	loadRelease(t, url, "700ff08")
	driver, kind, dialect := "pgx", "postgres", goose.DialectPostgres
	address, isSQLite := strings.CutPrefix(url, "sqlite:")
	if isSQLite {
		driver, kind, dialect = "sqlite", "sqlite", goose.DialectSQLite3
	}
	db, err := sql.Open(driver, address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	files, err := fs.Sub(migrations, "migrations/"+kind)
	if err != nil {
		t.Fatal(err)
	}
	provider, err := goose.NewProvider(dialect, db, files)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := provider.UpTo(testContext(t), 20); err != nil {
		t.Fatal(err)
	}
	if _, err := db.Exec(schema20Rows); err != nil {
		t.Fatal(err)
	}
	return db
}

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

func TestDataOfSchema20IsKept(t *testing.T) {
	t.Parallel()
	onEmpty(t, func(t *testing.T, url string) {
		db := loadSchema20(t, url)
		before := map[string][]string{} // the rows of each table, by a query for its columns in schema 20
		for _, table := range []string{
			"known_numbers", "number_forms", "timers", "settings", "files", "webhooks", "birth", "portings", "questions",
			"clientes", "dead_letters", "whatsmeow_message_secrets",
		} {
			columns, rows := selectRows(t, db, "SELECT * FROM "+table)
			if len(rows) == 0 {
				t.Fatalf("the test has no row in %s", table)
			}
			before["SELECT "+strings.Join(columns, ", ")+" FROM "+table] = rows
		}

		s, ctx := openStore(t, url, "n2"), testContext(t)
		for query, want := range before {
			if _, got := selectRows(t, db, query); !slices.Equal(got, want) {
				t.Errorf("%s: %q, want %q", query, got, want)
			}
		}

		// The methods that read newer columns must also work on these rows.
		checkEntries(ctx, t, s)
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
		a, _ := acquire(t, s, 5, 21)
		checkDevice(ctx, t, a)
		if limits, err := a.Restrictions.ChatLimits(ctx); err != nil || !limits.End(fixtureTime).IsZero() {
			t.Errorf("limits on new chats %v, %v", limits, err)
		}
	})
}
