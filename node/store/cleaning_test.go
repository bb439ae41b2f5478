package store_test

import (
	"context"
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/storetest"
)

// TestPeriodicStatementsReadLittleOfALargeCluster checks the statements that run every minute, while they have nothing to do. It
// also checks that a batch reads little of a backlog.
func TestPeriodicStatementsReadLittleOfALargeCluster(t *testing.T) {
	t.Parallel()
	const accounts = 12_000
	conn, err := pgx.Connect(t.Context(), storetest.NewPostgres(t))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(context.Background())
	for _, table := range []string{"clientes", "fences", "states", "webhooks", "webhook_cursors", "events", "sends"} {
		// A vacuum changes the cost of index-only scans, so the plans would depend on when it runs.
		if _, err := conn.Exec(t.Context(), "ALTER TABLE "+table+" SET (autovacuum_enabled = false)"); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := conn.Exec(t.Context(), `INSERT INTO clientes (cliente, jid, created_at, paired, desired)
		SELECT n, n, 1, true, CASE WHEN n < 10 THEN 'stopped' ELSE 'running' END FROM `+storetest.NumbersUpTo(accounts)+`;
		INSERT INTO fences (cliente, generation, revision, node, incarnation) SELECT cliente, 1, 1, 'n1', 'i' FROM clientes;
		INSERT INTO states (cliente, incarnation, snapshot) SELECT cliente, 'i', '{}' FROM clientes;
		INSERT INTO webhooks (id, cliente, active, config) SELECT cliente, cliente, true, '{}' FROM clientes;
		INSERT INTO webhook_cursors (cliente, webhook, sequence) SELECT cliente, cliente, 1 FROM clientes;
		INSERT INTO expired (cliente, sequence) SELECT cliente, 0 FROM clientes;
		INSERT INTO events (cliente, sequence, id, event, happened_at, payload, node, generation, revision, created_at)
		SELECT cliente, 1, 'evt', 'message', 1, '{}', 'n1', 1, 1, 1000 + cliente FROM clientes;
		INSERT INTO sends (cliente, key, message_id, body_hash, sent_at, created_at, done)
		SELECT cliente, 'key', 'ID', '', 0, 1000 + cliente, true FROM clientes;
		ANALYZE`); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ name, args string }{
		{"purge.pruneEventsSQL", "1000, 500, 0"},
		{"purge.pruneEventsSQL", "1000000, 500, 0"},
		{"purge.pruneSendsSQL", "1000, 500, 0"},
		{"purge.pruneSendsSQL", "1000000, 500, 0"},
		{"purge.longestLogSQL", "1000000, 100000000"},
		{"purge.trimEventsSQL", "7, 500, 400"},
		{"purge.lastExpiredSQL", "7, 500, 1000"},
		{"admin.Accounts.NotRunning#1", ""},
		{"webhooks.undeliveredSQL", "'{1,2,3}'"},
		{"admin.backlogSQL", "'{1,2,3}'"},
		{"admin.accountsSQL", "9000, 0, 500"},
	} {
		if plan, rows := storetest.MostRowsRead(t, conn, storetest.SQL(c.name), c.args); rows > accounts/2 {
			t.Errorf("%s with (%s) reads %.0f rows:\n%s", c.name, c.args, rows, plan)
		}
	}
}

func TestBatchesContinueWhereThePreviousOneEnded(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		const insert = `INSERT INTO sends (cliente, key, message_id, body_hash, sent_at, created_at, done)
			VALUES (5, $1, 'ID', 'h', 0, $2, true)`
		prune := func(left ...string) {
			t.Helper()
			_, err := s.Pruner.PruneSends(ctx, time.Hour, 2)
			if got := storetest.Column(t, s, "SELECT created_at FROM sends ORDER BY 1"); err != nil || !slices.Equal(got, left) {
				t.Fatalf("sends of the times %q are left, want %q: %v", got, left, err)
			}
		}
		for key, at := range map[string]int{"a": 10, "b": 20, "c": 20} {
			storetest.Exec(t, s, insert, key, at)
		}
		prune("20")
		storetest.Exec(t, s, insert, "behind the cursor", 1)
		prune("1")
		prune()
	})
}

func TestPassOverTextsVisitsEachDeviceOnce(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		storetest.Exec(t, s, `INSERT INTO whatsmeow_device (jid, registration_id, noise_key, identity_key, signed_pre_key, signed_pre_key_id,
			signed_pre_key_sig, adv_key, adv_details, adv_account_sig, adv_account_sig_key, adv_device_sig)
			SELECT n, 1, $1, $1, $1, 1, $2, $1, $1, $2, $1, $2 FROM `+storetest.NumbersUpTo(250), make([]byte, 32), make([]byte, 64))
		for id, at := range map[string]int64{"old": 1, "new": time.Now().UnixMilli()} {
			storetest.Exec(t, s, `INSERT INTO whatsmeow_retry_buffer (our_jid, chat_jid, message_id, format, plaintext, timestamp)
				SELECT jid, 'chat', $1, 'wa', 'text', $2 FROM whatsmeow_device`, id, at)
		}
		var after string
		for _, want := range [][]int64{{60, 40, 60, 40, 50}, {0, 0, 0}} {
			var steps []int64
			for more := true; more && len(steps) < 10; {
				var n int64
				var err error
				if n, more, err = s.Pruner.PruneTexts(ctx, &after, time.Hour, 60); err != nil {
					t.Fatal(err)
				}
				steps = append(steps, n)
			}
			if !slices.Equal(steps, want) {
				t.Errorf("the steps deleted %v texts, want %v", steps, want)
			}
		}
	})
}

func TestOnlyAccountsThatAreNotReadyAreListedAsSuch(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s, ctx := storetest.Open(t, url, "n1"), storetest.Context(t)
		for i, state := range []account.State{account.Ready, account.Reconnecting, account.Ready, account.Reconnecting} {
			c := ownership.Cliente(i + 1)
			storetest.Acquire(t, s, c, 10)
			snapshot, err := json.Marshal(account.Snapshot{State: state, Name: `"State":"READY"`})
			if err != nil {
				t.Fatal(err)
			}
			storetest.Exec(t, s, "INSERT INTO states (cliente, incarnation, snapshot) VALUES ($1, 'i', $2)", int64(c), string(snapshot))
		}
		storetest.Exec(t, s, "UPDATE clientes SET restriction = 403 WHERE cliente = 3")
		storetest.Exec(t, s, "UPDATE clientes SET desired = 'deleted' WHERE cliente = 4")
		all, err := s.Accounts.NotReady(ctx)
		var got []int64
		for _, a := range all {
			got = append(got, int64(a.Cliente))
		}
		if slices.Sort(got); err != nil || !slices.Equal(got, []int64{2, 3}) {
			t.Errorf("got the accounts %v, want 2 and 3: %v", got, err)
		}
	})
}
