package chatindex_test

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"session-manager/node/store/storetest"
)

// indexReads are the statements with which requests read chats and messages, with arguments for busyAccountSQL. indexes are those that
// SQLite must use, in the order of its plan.
var indexReads = []struct{ name, args, indexes string }{
	{"chatindex.chatsBeforeSQL", "5, 9000000, 9000000, 51, false", "chats_by_time"},
	{"chatindex.chatsBeforeSQL", "5, 9000000, 9000000, 51, true", "chats_by_time"},
	{"chatindex.chatsAtSQL", "5, '{1,3,5}'", "PRIMARY"},
	{"chatindex.chatsAtSQL", "5, '{" + oddNumbers + "}'", "PRIMARY"},
	{"chatindex.countUnreadSQL", "5, '{busy," + oddNumbers + "}', 0, 20", "PRIMARY messages_by_chat"},
	{"chatindex.placesBeforeSQL", "5, 'busy', 1000, 1000, 51", "messages_by_chat"},
	{"chatindex.placesBeforeSQL", "5, '3', 9000000, 9000000, 51", "messages_by_chat"},
	{"chatindex.callersBeforeSQL", "5, 9000000, 9000000, 51, true", "missed_calls_by_time PRIMARY PRIMARY"},
	{"chatindex.callersAtSQL", "5, '{busy," + oddNumbers + "}'", "missed_calls_last PRIMARY"},
	{"chatindex.countUnreadCallsSQL", "5, '{busy," + oddNumbers + "}', 0, 20", "missed_calls_last missed_calls_by_chat PRIMARY"},
	{"chatindex.callsBeforeSQL", "5, 'busy', 1000, 1000, 51", "missed_calls_by_chat"},
	{"chatindex.callsAtSQL", "5, '{" + oddNumbers + "}'", "PRIMARY"},
	{"chatindex.recentSQL", "5, 'busy', 1000000", "messages_by_chat"},
	{"chatindex.withIDSQL", "5, 'M7', 0, 1, 10000", "messages_by_id"},
	{"chatindex.withIDSQL", "5, 'popular', 0, 1, 10000", "messages_by_id"},
	{"chatindex.withIDSQL", "5, 'popular', 3, 4, 100", "messages_by_id"},
	{"chatindex.messagesAtSQL", "5, '{" + oddNumbers + "}'", "PRIMARY sqlite_autoindex_events_1 messages_by_id sqlite_autoindex_events_1"},
	{"chatindex.queuedAfterSQL", "5, 7", "sqlite_autoindex_unindexed_events_1"},
	{"chatindex.incomingPositionsSQL", "5, '{M1,M3,M5,M7,popular}'", "messages_by_id"},
	{"chatindex.unreadMessagesSQL", "5, 'busy', '{busy,3}', 20", "messages_by_chat PRIMARY PRIMARY sqlite_autoindex_events_1"},
	{"searchindex.sourcesSQL", "5, '{" + oddNumbers + ",3001}', 3", "PRIMARY"},
	{"searchindex.countSQL", "5, '{" + oddNumbers + ",3001}'", "PRIMARY"},
	{"searchindex.targetsSQL", "5, '{M1,M3,M5,M7,popular}'", "messages_by_id"},
	{"searchindex.relatedSQL", "5, '{M1,M3,M5,M7}', 3", "messages_by_id"},
	{"searchindex.lastSequenceSQL", "5, 512, 1023", "PRIMARY"},
	{"searchindex.sequenceRangeSQL", "5", "PRIMARY PRIMARY"},
	{"searchindex.occupiedBlocksSQL", "5, 512", "PRIMARY PRIMARY"},
	{"eventlog.acksSQL", "5, '{" + oddNumbers + "}'", "events_identity"},
	{"eventlog.eventsAtSQL", "5, '{" + oddNumbers + "}'", "sqlite_autoindex_events_1"},
	{"eventlog.eventsBySequenceSQL", "5, '{1,3}'", "sqlite_autoindex_events_1"},
	{"eventlog.messagesAtSQL", "5, '{1,3}'", "sqlite_autoindex_events_1"},
	{"eventlog.payloadsUpToSQL", "5, '{" + oddNumbers + "}', 1000", "sqlite_autoindex_events_1"},
}

const oddNumbers = "1,3,5,7,9,11,13,15,17,19,21,23,25,27,29,31,33,35,37,39"

// busyAccountSQL gives account 5 events. Half of them are one chat each, a quarter are in the chat "busy", and the rest are reactions to
// the message "popular". Each is a missed call too.
func busyAccountSQL(events int) string {
	return `INSERT INTO events (cliente, sequence, id, event, identity, happened_at, payload, node, generation, revision, created_at, indexed)
		SELECT 5, n, 'evt', 'message', n, n, repeat('payload ', 40), 'n1', 1, 1, n, true FROM ` + storetest.NumbersUpTo(events) + `;
		INSERT INTO messages (cliente, sequence, position, kind, seen, chat, message_id)
		SELECT 5, n, n, CASE WHEN n % 4 = 0 THEN 2 ELSE 0 END, false, CASE WHEN n % 2 = 0 THEN 'busy' ELSE n::text END,
			CASE WHEN n % 4 = 0 THEN 'popular' ELSE 'M' || n END FROM ` + storetest.NumbersUpTo(events) + `;
		INSERT INTO missed_calls (cliente, sequence, position, ended_at, is_last, chat)
		SELECT 5, sequence, position, 1, NULLIF(chat <> 'busy' OR sequence = 2, false), chat FROM messages WHERE cliente = 5`
}

// quietAccountsSQL gives other accounts one message each.
func quietAccountsSQL(accounts int) string {
	return `INSERT INTO events (cliente, sequence, id, event, identity, happened_at, payload, node, generation, revision, created_at, indexed)
		SELECT n + 5, 1, 'evt', 'message', n, n, repeat('payload ', 40), 'n1', 1, 1, n, true FROM ` + storetest.NumbersUpTo(accounts) + `;
		INSERT INTO messages (cliente, sequence, position, kind, seen, chat, message_id)
		SELECT n + 5, 1, n, 0, false, n, 'M' || n FROM ` + storetest.NumbersUpTo(accounts)
}

// TestChatsReadLittleOfALongLogOnPostgres checks the plans with statistics that are missing, older than the account, and current.
func TestChatsReadLittleOfALongLogOnPostgres(t *testing.T) {
	t.Parallel()
	events := storetest.Volume(4000, 40_000)
	for _, statistics := range []string{"missing", "old"} {
		t.Run(statistics, func(t *testing.T) {
			t.Parallel()
			conn, err := pgx.Connect(t.Context(), storetest.NewPostgres(t))
			if err != nil {
				t.Fatal(err)
			}
			defer conn.Close(context.Background())
			exec := func(query string) {
				t.Helper()
				if _, err := conn.Exec(t.Context(), query); err != nil {
					t.Fatalf("%s: %v", query, err)
				}
			}
			check := func(statistics string) {
				t.Helper()
				for _, mode := range []string{"force_generic_plan", "force_custom_plan"} {
					exec("SET plan_cache_mode = " + mode)
					for _, c := range indexReads {
						plan, rows := storetest.MostRowsRead(t, conn, storetest.SQL(c.name), c.args)
						if rows > 200 || skipsAColumn(plan) {
							t.Errorf("%s reads %.0f rows with %s statistics and %s:\n%s", c.name, rows, statistics, mode, plan)
						}
					}
				}
			}
			for _, table := range []string{"events", "messages", "chats", "missed_calls"} {
				exec(fmt.Sprintf("ALTER TABLE %s SET (autovacuum_enabled = false)", table))
			}
			if statistics == "old" {
				exec(quietAccountsSQL(events/4) + "; ANALYZE events, messages, chats, missed_calls")
			}
			exec(busyAccountSQL(events))
			check(statistics)
			exec("ANALYZE events, messages, chats, missed_calls")
			check("current")
		})
	}
}

var indexCondition = regexp.MustCompile(`(?:using|Index Scan on) (\w+).*\n +Index Cond: (.*)`)

// skipsAColumn reports whether a plan searches an index without its second column. That reads all of an account's entries, even though
// the plan counts only those that match.
func skipsAColumn(plan string) bool {
	second := map[string]string{"messages_by_id": "message_id", "messages_by_chat": "chat", "chats_by_time": "last_position"}
	for _, found := range indexCondition.FindAllStringSubmatch(plan, -1) {
		if !strings.Contains(found[2], second[found[1]]) {
			return true
		}
	}
	return false
}

// TestChatsUseTheIntendedIndexesOnSQLite needs no rows, because SQLite has no statistics.
func TestChatsUseTheIntendedIndexesOnSQLite(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, storetest.NewSQLite(t), "n1")
	// These need no range: an account has few queued ranges, and the others stop at the first row.
	readFewRows := []string{"chatindex.queuedAfterSQL", "searchindex.sequenceRangeSQL", "searchindex.occupiedBlocksSQL"}
	search := regexp.MustCompile(`SEARCH \w+ USING (?:COVERING )?(?:INDEX )?(\w+)`)
	for _, c := range indexReads {
		plan := strings.Join(storetest.PlanOnSQLite(t, s, storetest.SQL(c.name)), "\n")
		var used []string
		for _, found := range search.FindAllStringSubmatch(plan, -1) {
			used = append(used, found[1])
		}
		readsAll := strings.Contains(plan, "(cliente=?)") && !slices.Contains(readFewRows, c.name)
		sorts := strings.HasPrefix(c.name, "chatindex.") && strings.Contains(plan, "TEMP B-TREE")
		if got := strings.Join(used, " "); got != c.indexes || readsAll || sorts {
			t.Errorf("%s uses the indexes %q, want %q, with a range and no sorting:\n%s", c.name, got, c.indexes, plan)
		}
	}
}
