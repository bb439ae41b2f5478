package store_test

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"session-manager/node/store/storetest"
)

// largeTable matches the tables that may have hundreds of thousands of rows, and their aliases.
var largeTable = regexp.MustCompile(`\b(events|sends|webhook_deliveries|files|outbox|outbox_items|opt_outs|new_chats|known_numbers|` +
	`whatsmeow_(?:contacts|retry_buffer|lid_map|event_buffer|message_secrets|sessions|sender_keys|identity_keys|pre_keys|privacy_tokens))` +
	`\b(?:\s+(?:AS\s+)?([a-z]\w*))?`)

var comment = regexp.MustCompile(`--.*`)

// allowedScans maps statements to an index that they may scan, because they stop after a limited number of rows.
var allowedScans = map[string]string{
	"tail.sql":        "events_created",
	"longest log":     "events_created",
	"longest_log.sql": "events_created",
}

// wholeLog finds a step that reads all rows of an account's events. A covering index would mean that only numbers are read.
var wholeLog = regexp.MustCompile(`^SEARCH \w+ USING INDEX sqlite_autoindex_events_1 \(cliente=\?\)$`)

// postgresOnly lists the statements that never run on SQLite.
var postgresOnly = map[string]bool{
	"send.sql": true, "put_decrypted.sql": true, "put_received.sql": true, "await_writes.sql": true,
	"move_legacy.postgres.sql": true,
	"changes.postgres.sql":     true,
}

// TestSQLiteReadsNoWholeTable checks that no statement scans the whole of a growing table, which would block other reads or writes for
// seconds.
func TestSQLiteReadsNoWholeTable(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, storetest.NewSQLite(t), "n1")
	statements := make(map[string]string)
	for name, p := range frequentStatements {
		statements[name] = p.statement
	}
	for _, s := range storetest.AllStatements() {
		if s.File != "" {
			statements[filepath.Base(s.File)] = s.Text
		} else if s.Derived {
			statements[s.Name] = s.Text
		}
	}
	for name, text := range statements {
		if postgresOnly[name] || strings.Contains(text, "pg_") || strings.Contains(text, "FOR UPDATE") ||
			text == storetest.SQL("device.sendSQL") || text == storetest.SQL("device.putReceivedSQL") {
			continue
		}
		names := map[string]bool{}
		for _, found := range largeTable.FindAllStringSubmatch(comment.ReplaceAllString(text, ""), -1) {
			names[found[1]], names[found[2]] = true, true
		}
		for _, step := range storetest.PlanOnSQLite(t, s, text) {
			of, isScan := strings.CutPrefix(step, "SCAN ")
			table, by, _ := strings.Cut(of, " ")
			isLarge := names[table] || strings.HasPrefix(name, "schema.prune")
			if isScan && isLarge && (allowedScans[name] == "" || !strings.HasSuffix(by, allowedScans[name])) {
				t.Errorf("%s: %s", name, step)
			}
			if wholeLog.MatchString(step) {
				t.Errorf("%s reads all events of an account: %s", name, step)
			}
		}
	}
}
