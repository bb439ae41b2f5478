package storetest

import (
	"database/sql"
	"io/fs"
	"strings"
	"testing"

	"session-manager/node/store/migrations"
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

// LoadSchema20 fills an empty database as release 03a8744c would, and returns a connection to it.
func LoadSchema20(t *testing.T, url string) *sql.DB {
	t.Helper()
	LoadRelease(t, url, "700ff08")
	driver, kind := "pgx", "postgres"
	address, isSQLite := strings.CutPrefix(url, "sqlite:")
	if isSQLite {
		driver, kind = "sqlite", "sqlite"
	}
	db, err := sql.Open(driver, address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = db.Close() })
	provider, err := migrations.NewProvider(db, kind)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := provider.UpTo(Context(t), 20); err != nil {
		t.Fatal(err)
	}
	if _, err := db.Exec(schema20Rows); err != nil {
		t.Fatal(err)
	}
	return db
}

// LoadRelease fills an empty database with one row of each kind, as stored by the release of the given commit.
func LoadRelease(t *testing.T, url, release string) {
	t.Helper()
	driver, name, address := "pgx", "postgres", url
	if file, ok := strings.CutPrefix(url, "sqlite:"); ok {
		driver, name, address = "sqlite", "sqlite", file
	}
	text, err := fs.ReadFile(sourceDir(), "testdata/"+release+"/"+name+".sql")
	if err != nil {
		t.Fatal(err)
	}
	db, err := sql.Open(driver, address)
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if _, err := db.Exec(string(text)); err != nil {
		t.Fatal(err)
	}
}
