package topostgres

import (
	"strings"
	"testing"

	"session-manager/bench/testkit/testbin"
)

func TestValuesOfOtherTypesLoseNothing(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.exec(f.from, `DELETE FROM search_terms; DELETE FROM missed_calls; DELETE FROM messages; DELETE FROM events;
		INSERT INTO events (cliente, sequence, id, event, identity, happened_at, payload, message, node, generation, revision, created_at) VALUES
			(1, 1, '', '', NULL, 0, CAST('ñ' AS BLOB), 'text' || char(0) || 'after', '', 0, 0, 0),
			(1, 2, '', '', '', -9223372036854775808, x'', x'', '', 0, 0, 0),
			(1, 3, '', '', 'c', 9223372036854775807, '', NULL, '', 0, 0, 0),
			(1, 4, '', '', 'd', 0, '', CAST(x'ff00' AS TEXT), '', 0, 0, 0)`)
	f.run()
	f.want(f.to, "SELECT sequence, identity, happened_at, payload, message FROM events",
		"1|<nil>|0|ñ|text\x00after", "2||-9223372036854775808||", "3|c|9223372036854775807||<nil>", "4|d|0||\xff\x00")
}

func TestValuesThatDoNotFitAreNamed(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	for _, c := range []struct{ table, column, value string }{
		{"sends", "done", "2"},
		{"sends", "sent_at", "1.5"},
		{"sends", "created_at", "'secret'"},
		{"clientes", "restriction", "2147483648"},
		{"whatsmeow_device", "facebook_uuid", "'secret'"},
		{"whatsmeow_contacts", "push_name", "'secret' || char(0)"},
		{"whatsmeow_contacts", "full_name", "'secret' || x'ff'"},
	} {
		t.Run(c.column, func(t *testing.T) {
			t.Parallel()
			f := newFixture(t)
			f.exec(f.from, "UPDATE "+c.table+" SET "+c.column+" = "+c.value)
			_, err := f.Run(t.Context())
			want := "copy " + c.table + ": column " + c.column + " of the row with rowid 1"
			if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "secret") {
				t.Errorf("got %v, want %q and not the value", err, want)
			}
			f.wantUsable(true, false)
		})
	}
}

func TestInvalidTextIsReplacedOnRequest(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := newFixture(t)
	f.ReplaceInvalidText = true
	f.exec(f.from, "INSERT INTO acts (id, act) VALUES ('a' || char(0), ''), ('a' || x'ff', '')")
	f.wantRunFails("duplicate key") // two rows must not become one

	f.exec(f.from, "DELETE FROM acts; UPDATE whatsmeow_contacts SET push_name = 'a' || char(0) || 'b', full_name = 'c' || x'ff' || 'd'")
	if got := f.run().Replaced; got != 2 {
		t.Errorf("got %d replaced texts, want 2", got)
	}
	f.want(f.to, "SELECT push_name, full_name FROM whatsmeow_contacts", "a\uFFFDb|c\uFFFDd")
	f.ReplaceInvalidText = false
	_, err := f.Undo(t.Context())
	f.must(err)
}

func TestLitestreamsTablesAreLeftBehind(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.exec(f.from, `CREATE TABLE _litestream_lock (id INTEGER); CREATE TABLE _litestream_seq (id INTEGER PRIMARY KEY, seq INTEGER);
		INSERT INTO _litestream_seq VALUES (1, 1)`)
	f.run()
}

func TestVerificationComparesContents(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	f.Progress = func(line string) {
		if strings.HasPrefix(line, "Verifying") {
			f.exec(f.from, "UPDATE whatsmeow_sessions SET session = zeroblob(length(session))")
		}
	}
	f.wantRunFails("differ in the contents of whatsmeow_sessions")
	f.wantUsable(true, false)
}

func TestSequencesAdvance(t *testing.T) {
	testbin.Slow(t)
	t.Parallel()
	f := newFixture(t)
	f.exec(f.from, "ALTER TABLE acts ADD COLUMN number BIGINT DEFAULT 41")
	f.exec(f.to, "ALTER TABLE acts ADD COLUMN number BIGINT GENERATED ALWAYS AS IDENTITY")
	f.run()
	f.want(f.to, "INSERT INTO acts (id, act) VALUES ('next', '') RETURNING number", "42")
}
