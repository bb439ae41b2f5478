package finder_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

func TestMain(m *testing.M) { storetest.Main(m) }

const (
	ana      = "5491155550001@s.whatsapp.net"
	anaShort = "541155550001@s.whatsapp.net"
	anaLID   = "100000000000001@lid"
)

// fill creates Argentine accounts with one row in each table. Account 1 has busy more. Row n has the chat n@lid, and the IDs Mn and out_n.
func fill(t *testing.T, s *store.Store, accounts, busy int) {
	ids := storetest.NumbersUpTo(accounts)
	rows := fmt.Sprintf("(SELECT n, CASE WHEN n > %d THEN 1 ELSE n END AS c FROM %s) AS r", accounts, storetest.NumbersUpTo(accounts+busy))
	for _, statement := range []string{
		"clientes (cliente, jid, created_at) SELECT n, (5491100000000 + n) || ':1@s.whatsapp.net', 1 FROM " + ids,
		"settings (cliente, settings) SELECT n, '{}' FROM " + ids,
		"outbox_queues (cliente, due_at, version, paced_until, open_items) SELECT n, 0, 0, 0, 0 FROM " + ids,
		`events (cliente, sequence, id, event, identity, happened_at, payload, node, generation, revision, created_at, indexed)
			SELECT c, n, 'evt', 'message', n, n, '{}', 'n1', 1, 1, n, true FROM ` + rows,
		"messages (cliente, sequence, position, kind, seen, chat, message_id) SELECT c, n, n, 0, false, n || '@lid', 'M' || n FROM " + rows,
		"missed_calls (cliente, sequence, position, ended_at, chat) SELECT c, n, n, 1, n || '@lid' FROM " + rows,
		`chats (cliente, last_sequence, last_position, last_incoming, read_position, chat)
			SELECT c, n, n, 0, 0, n || '@lid' FROM ` + rows + " WHERE true ON CONFLICT DO NOTHING",
		"opt_outs (cliente, phone, other_phone, lid, source, created_at) SELECT c, n, '', n, 'api', 1 FROM " + rows,
		`outbox_items (cliente, id, key, body_hash, state, recipient, chat, tag, phone, api_key, created_at, send_at, expires_at, deadline)
			SELECT c, 'out_' || n, n, '', 'failed', '', n || '@lid', '', '', '', 1, 1, 1, 1 FROM ` + rows,
		"rejected_sends SELECT c, n, '', '', n, '', '', '', '', 1, 1, 1, 0, '' FROM " + rows,
		"whatsmeow_lid_map (lid, pn) SELECT 'l' || n, 'p' || n FROM " + rows,
	} {
		storetest.Exec(t, s, "INSERT INTO "+statement)
	}

	storetest.Exec(t, s, "INSERT INTO whatsmeow_lid_map (lid, pn) VALUES ('100000000000001', '5491155550001')")
	storetest.Exec(t, s, "INSERT INTO known_numbers (cliente, lid, pn) VALUES (1, '100000000000001', '5491155550001')")
	storetest.Exec(t, s, "UPDATE chats SET chat = $1 WHERE chat IN ('1@lid', '2@lid')", anaLID) // only account 1 knows whose LID this is
	s.Rejected.DeriveKeys = func(string) [][]byte { return [][]byte{[]byte("key")} }
}

func find(t *testing.T, s *store.Store, q account.FindQuery) string {
	t.Helper()
	if q.Limit == 0 {
		q.Limit = 50
	}
	found, err := s.Finder.Find(t.Context(), q)
	if err != nil {
		t.Fatal(err)
	}

	var texts []string
	for _, f := range found {
		texts = append(texts, fmt.Sprintf("%d%v%s", f.Cliente, f.Kinds, f.MessageID))
	}
	return strings.Join(texts, " ")
}

func TestFindsWhatEachAccountAndKeyMaySee(t *testing.T) {
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		fill(t, s, 7, 0)
		storetest.Exec(t, s, "UPDATE outbox_items SET chat = $1 WHERE cliente IN (1, 3, 7)", anaShort)
		storetest.Exec(t, s, "UPDATE opt_outs SET phone = '5491155550001' WHERE cliente = 4")
		s.Rejected.Reject(5, account.SendIdentity{}, account.RejectedSend{Recipient: ana})
		storetest.Exec(t, s, "UPDATE missed_calls SET chat = $1 WHERE cliente = 6", ana)
		storetest.Exec(t, s, "INSERT INTO plans VALUES (3, 1, 0, 0, 0, 0, 0), (4, 0, 0, 0, 0, 0, 0)")
		storetest.Exec(t, s, "UPDATE clientes SET last_device = jid, jid = NULL WHERE cliente = 5")
		storetest.Exec(t, s, "UPDATE clientes SET jid = '34600000000:1@s.whatsapp.net' WHERE cliente = 6")
		storetest.Exec(t, s, "UPDATE clientes SET desired = 'deleted' WHERE cliente = 7")

		type query = account.FindQuery
		only := func(jids ...string) func(ownership.Cliente) ([]string, error) {
			return func(ownership.Cliente) ([]string, error) { return jids, nil }
		}
		const inArgentina = "1[chats outbox] 3[outbox] 4[opt_outs] 5[rejected_sends]"
		for _, c := range []struct {
			query
			want string
		}{
			{query{Text: "+54 9 11 5555-0001"}, inArgentina + " 6[chats]"},
			{query{Text: "541155550001"}, inArgentina + " 6[chats]"},
			{query{Text: "011 15 5555-0001"}, inArgentina},
			{query{Text: "1155550001"}, inArgentina},
			{query{Text: anaLID}, "1[chats outbox] 2[chats]"},
			{query{Text: "100000000000001"}, "1[chats outbox] 2[chats]"},
			{query{Text: "4@lid"}, "4[chats opt_outs outbox]"},
			{query{Text: "M4"}, "4[chats]M4"},
			{query{Text: "out_4"}, "4[outbox]out_4"},
			{query{Text: "M"}, ""},
			{query{Text: ana, Limit: 2}, "1[chats outbox] 3[outbox]"},
			{query{Text: ana, Among: []ownership.Cliente{3, 4}, SkipSuspended: true}, "4[opt_outs]"},
			{query{Text: ana, Among: []ownership.Cliente{}}, ""},
			{query{Text: ana, AllowedChats: only(ana, anaLID)}, "1[chats outbox] 3[outbox] 5[rejected_sends] 6[chats]"},
			{query{Text: ana, AllowedChats: only("4@lid")}, ""},
			{query{Text: "M4", AllowedChats: only("4@lid")}, "4[chats]M4"},
			{query{Text: "M4", AllowedChats: only(ana)}, ""},
			{query{Text: "out_4", AllowedChats: only(ana)}, ""},
		} {
			if got := find(t, s, c.query); got != c.want {
				t.Errorf("%+v: got %q, want %q", c.query, got, c.want)
			}
		}

		found, err := s.Finder.Find(t.Context(), query{Text: "1155550001", Among: []ownership.Cliente{3}, Limit: 1})
		if err != nil || len(found) != 1 || found[0].Chat != ana {
			t.Errorf("a stranger's national number: got %+v, %v, want the chat %s", found, err, ana)
		}
	})
}

// statements has arguments for Postgres, where ALL stands for all accounts, and the condition that SQLite must look up in an index.
var statements = []struct{ name, args, condition string }{
	{"chatSQL", "ALL, 'x'", "(cliente,chat)>(?,?)"},
	{"callerSQL", "ALL, 'x'", "(cliente,chat)>(?,?)"},
	{"optOutPhoneSQL", "ALL, 'x'", "(cliente,phone)>(?,?)"},
	{"optOutLIDSQL", "ALL, 'x'", "(cliente,lid)>(?,?)"},
	{"itemSQL", "ALL, 'x'", "(cliente,id)>(?,?)"},
	{"messageSQL", "ALL, 'x'", "(cliente,message_id)>(?,?)"},
	{"recipientSQL", "'x'", "(chat=?"},
	{"rejectedSQL", "'{x}'", "(recipient=?"},
	{"pairedSQL", "'{x}', '{x}'", "(pn=?"},
	{"chatOfItemSQL", "1, 'x'", "cliente=? AND id=?"},
	{"chatsOfMessageSQL", "1, 'x'", "cliente=? AND message_id=?"},
}

func TestSearchUsesIndexesWithManyAccounts(t *testing.T) {
	accounts := storetest.Volume(2000, 10_000)
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		fill(t, s, accounts, accounts+100)

		if strings.HasPrefix(url, "postgres") {
			checkPostgresPlans(t, url, accounts)
		} else {
			for _, c := range statements {
				plan := strings.Join(storetest.PlanOnSQLite(t, s, storetest.SQL("finder."+c.name)), "\n")
				if !strings.Contains(plan, c.condition) || strings.Contains(plan, "FOR ORDER BY") {
					t.Errorf("%s doesn't look up %s, or sorts:\n%s", c.name, c.condition, plan)
				}
			}
		}

		start := time.Now()
		if got := find(t, s, account.FindQuery{Text: "+5491155550001"}); got != "1[chats]" {
			t.Errorf("got %q", got)
		}
		t.Logf("searching %d accounts took %v", accounts, time.Since(start))
	})
}

// checkPostgresPlans checks that no step reads more than a row per account, without statistics and with them.
func checkPostgresPlans(t *testing.T, url string, accounts int) {
	conn, err := pgx.Connect(t.Context(), url)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(context.Background())

	var all string
	if err := conn.QueryRow(t.Context(), "SELECT quote_literal(array_agg(cliente)) FROM clientes").Scan(&all); err != nil {
		t.Fatal(err)
	}
	for _, change := range []string{"SET jit = off", "ANALYZE", "SET plan_cache_mode = force_generic_plan"} {
		if _, err := conn.Exec(t.Context(), change); err != nil {
			t.Fatal(err)
		}
		for _, c := range statements {
			plan, rows := storetest.MostRowsRead(t, conn, storetest.SQL("finder."+c.name), strings.Replace(c.args, "ALL", all, 1))
			if rows > float64(accounts) {
				t.Errorf("after %s, %s reads %.0f rows:\n%s", change, c.name, rows, strings.ReplaceAll(plan, all, "ALL"))
			}
		}
	}
}
