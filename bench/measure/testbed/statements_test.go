package testbed

import "testing"

// Statements are grouped by database and digest, and a multi-line statement counts once.
func TestReadStatements(t *testing.T) {
	l := readStatements(`@sessions@ LOG:  execute stmtcache_1: INSERT INTO sends (cliente, key)
	SELECT $1, $2 FROM f ON CONFLICT DO NOTHING
@sessions@ DETAIL:  parameters: $1 = '1'
@sessions@ LOG:  statement: begin
@sessions@ LOG:  execute <unnamed>: WITH f AS (SELECT 1 FROM fences) UPDATE sends SET done = true
@sessions@ LOG:  statement: -- ping
@floor@ LOG:  execute stmtcache_2: SELECT session FROM whatsmeow_sessions WHERE our_jid=$1
@@ LOG:  checkpoint starting
@sessions@ LOG:  statement: commit
`)
	queries, control := l.count("sessions")
	if queries != 2 || control != 2 || l[statement{"sessions", "write sends"}] != 2 || l[statement{"floor", "read whatsmeow_sessions"}] != 1 ||
		len(l) != 4 {
		t.Errorf("got %v queries and %v control statements, want 2 and 2: %v", queries, control, l)
	}
	if text := l.list("sessions", 2); text != "1.00 × write sends, 0.50 × BEGIN, 0.50 × COMMIT" {
		t.Error(text)
	}
}
