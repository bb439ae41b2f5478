package store_test

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"iter"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/schema"
	"session-manager/node/store/storetest"
)

// cappedTables keep a limited number of rows for each account, device or contact. The value is the test that exceeds the limit.
var cappedTables = map[string]func(*testing.T){
	"search_terms":                      TestSearchTermsGoWithTheirEvents,
	"outbox_files":                      TestFilesOfTheOutboxAreCapped,
	"outbox_item_files":                 TestFilesOfTheOutboxAreCapped,
	"whatsmeow_app_state_mutation_macs": TestOnlyTheLatestMACOfAnAppStateEntryIsKept,
	"whatsmeow_pre_keys":                TestSweepDeletesLeftovers,
}

// manualTables don't grow with messages or sends. The value says what adds a row.
var manualTables = map[string]string{
	"goose_db_version":              "a migration",
	"key_holders":                   "an operator who starts a node with a new name; a clean shutdown or a later start deletes it",
	"paused_batches":                "a caller who pauses a batch that has items; resuming it deletes the row",
	"webhooks":                      "a caller who creates a webhook, up to account.MaxWebhooks for each account",
	"whatsmeow_app_state_sync_keys": "a phone that rotates its key, which is rare; old keys are needed to read old settings",
	"whatsmeow_version":             "the first start",
}

// expiry describes how the old rows of a table are deleted.
type expiry struct {
	old   string // SQL assignments that make a row old; empty if the age doesn't matter
	clean func(ctx context.Context) error
}

// expiringTables returns the tables that are bounded by retention.
func expiringTables(t *testing.T, s *store.Store, a *store.Account) map[string]expiry {
	inBatches := func(forget func(context.Context, time.Duration, int) (int64, error)) func(context.Context) error {
		return func(ctx context.Context) error { _, err := forget(ctx, time.Hour, 100); return err }
	}
	unbatched := func(forget func(context.Context, time.Duration) (int64, error)) func(context.Context) error {
		return func(ctx context.Context) error { _, err := forget(ctx, time.Hour); return err }
	}
	pruneTexts := func(ctx context.Context) error {
		_, _, err := s.Pruner.PruneTexts(ctx, new(""), time.Hour, 100)
		return err
	}
	sweep := func(context.Context) error { sweepAll(t, s, 100); return nil }
	putAuditEntry := func(ctx context.Context) error { return s.Audit.PutAuditEntry(ctx, account.AuditEntry{At: time.Now()}) }
	putForm := func(ctx context.Context) error { return a.NumberForms.PutForm(ctx, "541100000003", "5491100000003") }
	putEvent := func(ctx context.Context) error { return a.Log.Put(ctx, "call.received", time.Now(), []byte("{}")) }
	backfill := func(ctx context.Context) (err error) {
		for c := ownership.Cliente(5); c <= 9 && err == nil; c++ {
			_, err = s.Index.CatchUp(ctx, c)
		}
		return err
	}
	expiring := map[string]expiry{
		"acts":               {"id = '0'", putAuditEntry},
		"api_keys":           {"expires_at = 1", sweep}, // operators revoke the keys that don't expire
		"crashes":            {"rests_until = 1", unbatched(s.Pruner.PruneCrashes)},
		"webhook_deliveries": {"number = 1", inBatches(s.Pruner.PruneDeadLetters)},
		"events":             {"created_at = 1", inBatches(s.Pruner.PruneEvents)},
		"files":              {"created_at = 1", inBatches(s.Pruner.PruneFiles)},
		"forgotten_devices":  {"", inBatches(s.Eraser.PruneDevices)},
		"nodes":              {"seen_at = 1", s.Nodes.Renew},
		"missed_calls":       {"", inBatches(s.Pruner.PruneEvents)},
		"messages":           {"", inBatches(s.Pruner.PruneEvents)}, // with their events
		"link_tokens":        {"expires_at = 1", sweep},
		"notes":              {"noted_at = 1, touched_at = 1", unbatched(s.Pruner.PruneHeartbeats)},
		"number_forms":       {"checked_at = 1", putForm},
		"outbox_items":       {"finished_at = 1", inBatches(s.Outbox.Prune)},
		"outbox":             {"", putEvent}, // legacy messages, which the owner moves to events
		"probes":             {"", sweep},
		"sends":              {"created_at = 1, sent_at = 1", inBatches(s.Pruner.PruneSends)},
		"unindexed_events":   {"", backfill},

		"whatsmeow_event_buffer":    {"insert_timestamp = 1", sweep},
		"whatsmeow_message_secrets": {"expires_at = 1", sweep},
		"whatsmeow_retry_buffer":    {"timestamp = 1", pruneTexts},
	}

	for _, table := range schema.Tables {
		if table.Expiry.Column != "" {
			expiring[table.Name] = expiry{table.Expiry.Column + " = 1", func(ctx context.Context) error {
				return storetest.ErrorOf(s.Pruner.PruneTable(ctx, table.Name, table.Expiry.Age, 100))
			}}
		}
	}
	return expiring
}

// rowsToExpire adds rows to the expiring tables that storetest.LoadSchema20 leaves empty.
const rowsToExpire = `
INSERT INTO settings (cliente, settings) VALUES (5, '{}') ON CONFLICT DO NOTHING;
INSERT INTO link_tokens (hash, cliente, request, salt, api_key, seconds, created_at, expires_at) VALUES ('h', 5, 'r', 's', '', 1, 1, 1);
INSERT INTO outbox_queues (cliente, due_at, version, paced_until, open_items) VALUES (5, 1, 1, 0, 0);
INSERT INTO outbox_items (cliente, id, key, body_hash, state, recipient, chat, tag, phone, api_key, created_at, send_at, expires_at,
	deadline) VALUES (5, 'out_1', 'key', 'h', 'sent', '1@lid', '1@lid', '', '', '', 1, 1, 2, 2);
INSERT INTO bot_pauses (cliente, chat, ends_at) VALUES (5, '1@lid', 1);
INSERT INTO chatwoot_messages SELECT id, 'evt_1', 5, '1@lid', 'IN1', 1, 1, 0, 0, 0, 0, 0, false, 1, false, false, 0, '' FROM webhooks;
INSERT INTO nodes (name, incarnation, seen_at) VALUES ('dead', 'dead', 1);
INSERT INTO messages (cliente, sequence, position, kind, seen, chat, message_id) VALUES (5, 4, 1, 0, false, '1@lid', 'IN1');
INSERT INTO missed_calls (cliente, sequence, position, ended_at, chat) VALUES (5, 4, 1, 1, '1@lid');
INSERT INTO probes (incarnation, payload) VALUES ('dead', 'x');
INSERT INTO outbox (cliente, message_id, chat, sender, sent_at, kind, payload, created_at)
	VALUES (5, 'OLD', '900000000002@lid', '900000000002@lid', 1, 'text', 'x', 1);
`

// storeOldRows gives each expiring table rows from the start of 1970, and returns a function that counts them.
func storeOldRows(t *testing.T, s *store.Store, expiring map[string]expiry) func(table string) string {
	storetest.Exec(t, s, rowsToExpire)
	for _, table := range schema.Tables {
		if table.Expiry.Column != "" && table.Account != "" && len(storetest.Column(t, s, "SELECT 1 FROM "+table.Name)) == 0 {
			insertAnyRow(t, s, table, 5, nil)
		}
	}

	countOld := func(table string) string {
		condition := strings.ReplaceAll(cmp.Or(expiring[table].old, "true"), ", ", " AND ")
		return storetest.Column(t, s, "SELECT count(*) FROM "+table+" WHERE "+condition)[0]
	}
	for table, e := range expiring {
		if e.old != "" {
			storetest.Exec(t, s, "UPDATE "+table+" SET "+e.old)
		}
		if countOld(table) == "0" {
			t.Errorf("The test has no row in %s. Add one to rowsToExpire.", table)
		}
	}
	return countOld
}

func TestNodeWhoseClockIsAheadDeletesNothingEarly(t *testing.T) {
	t.Parallel()
	url := storetest.EmptyPostgres(t) + "&search_path=public,pg_catalog"
	storetest.LoadSchema20(t, url)
	storetest.Exec(t, storetest.Open(t, url, "upgrader"),
		"CREATE FUNCTION public.clock_timestamp() RETURNS timestamptz LANGUAGE sql AS 'SELECT to_timestamp(0.000002)'")

	s := storetest.Open(t, url, "n2")
	a, _ := storetest.Acquire(t, s, 5, 21)
	expiring := expiringTables(t, s, a)
	countOld := storeOldRows(t, s, expiring)

	for table, e := range expiring {
		if e.old == "" || table == "acts" { // its IDs can't express a cutoff before 1970
			continue
		}
		if err := e.clean(storetest.Context(t)); err != nil || countOld(table) == "0" {
			t.Errorf("%s has lost rows that are new by the database's clock: %v", table, err)
		}
	}
}

func TestAuditEntryFromTheFutureDeletesNoOthers(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		for _, at := range []time.Time{time.Now(), time.Now().AddDate(1, 0, 0)} {
			storetest.Must(t, s.Audit.PutAuditEntry(storetest.Context(t), account.AuditEntry{At: at}))
		}

		if left := storetest.Column(t, s, "SELECT id FROM acts"); len(left) != 2 {
			t.Errorf("got the entries %v, want both", left)
		}
	})
}

// TestEveryTableIsBounded requires a declared bound for each table, and checks it against a database with data.
func TestEveryTableIsBounded(t *testing.T) {
	t.Parallel()
	storetest.OnEmpty(t, func(t *testing.T, url string) {
		storetest.LoadSchema20(t, url)
		s := storetest.Open(t, url, "n2")
		a, _ := storetest.Acquire(t, s, 5, 21)
		expiring := expiringTables(t, s, a)
		checkDeclared(t, s, expiring)
		countOld := storeOldRows(t, s, expiring)
		for _, table := range slices.Sorted(maps.Keys(expiring)) {
			if err := expiring[table].clean(storetest.Context(t)); err != nil || countOld(table) != "0" {
				t.Errorf("%s still has %s old rows: %v", table, countOld(table), err)
			}
		}
	})
}

// TestFilesOfTheOutboxAreCapped checks that files take limited space, and that their rows go when their items are finished.
func TestFilesOfTheOutboxAreCapped(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		s.Outbox.MaxBytes = 10
		storetest.Acquire(t, s, 5, 10)
		for content, want := range map[string]error{"small": nil, "far too large": account.ErrOutboxFull} {
			file := account.File{Content: strings.NewReader(content), Size: int64(len(content)), SHA256: sha256.Sum256([]byte(content))}
			r := account.OutboxRequest{Message: account.Message{Key: content, File: &file}, Chat: "1@lid", Tag: "all"}
			_, _, err := s.Outbox.Accept(ctx, 5, r)
			if !errors.Is(err, want) {
				t.Errorf("%s: got %v, want %v", content, err, want)
			}
		}
		const countSQL = "SELECT count(*) FROM outbox_files UNION ALL SELECT count(*) FROM outbox_item_files"
		before := storetest.Column(t, s, countSQL)
		_, err := s.Outbox.CancelAll(ctx, 5, account.OutboxFilter{Tag: "all"})
		if got := slices.Concat(before, storetest.Column(t, s, countSQL)); err != nil || !slices.Equal(got, []string{"1", "1", "0", "0"}) {
			t.Errorf("rows before and after the cancellation: %v, %v", got, err)
		}
	})
}

// checkDeclared checks that the declared tables are exactly those of the database.
func checkDeclared(t *testing.T, s *store.Store, expiring map[string]expiry) {
	t.Helper()
	query := "SELECT table_name FROM information_schema.tables WHERE table_schema = current_schema()"
	if s.DB.Kind() == "sqlite" {
		query = "SELECT name FROM sqlite_master WHERE type = 'table' AND name NOT LIKE 'sqlite_%'"
	}
	tables := storetest.Column(t, s, query)
	var declared []string
	for _, names := range []iter.Seq[string]{maps.Keys(cappedTables), maps.Keys(manualTables), maps.Keys(expiring)} {
		declared = slices.AppendSeq(declared, names)
	}
	for _, table := range tables {
		if listed, _ := schema.Find(table); !listed.Bounded && !slices.Contains(declared, table) {
			t.Errorf("Nothing says why the table %s cannot grow forever. Declare Bounded or Expiry in node/store/schema/tables.go. "+
				"If the table has its own code for that, list it in node/store/bounds_test.go.", table)
		}
	}
	for _, table := range declared {
		if !slices.Contains(tables, table) {
			t.Errorf("The table %s is declared as bounded, but does not exist.", table)
		}
	}
}

// primaryKey returns the columns of a table's primary key, separated by commas.
func primaryKey(t *testing.T, s *store.Store, table string) string {
	t.Helper()
	query := "SELECT attname FROM pg_index JOIN pg_attribute ON attrelid = indrelid AND attnum = ANY (indkey) " +
		"WHERE indisprimary AND indrelid = '" + table + "'::regclass ORDER BY array_position(indkey::int2[], attnum)"
	if s.DB.Kind() == "sqlite" {
		query = "SELECT name FROM pragma_table_info('" + table + "') WHERE pk > 0 ORDER BY pk"
	}
	return strings.Join(storetest.Column(t, s, query), ", ")
}
