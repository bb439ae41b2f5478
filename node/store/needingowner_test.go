package store_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/storetest"
)

// changeReader follows the changes of accounts, as a node's sweeps do.
type changeReader struct {
	store  *store.Store
	cursor string
}

func (r *changeReader) expect(t *testing.T, after string, want ...ownership.Cliente) {
	t.Helper()
	got, next, err := r.store.Accounts.Changes(storetest.Context(t), r.cursor, 100)
	if slices.Sort(got); err != nil || next == "" || !slices.Equal(got, want) {
		t.Fatalf("after %s: got %v, cursor %q, %v; want %v", after, got, next, err, want)
	}
	r.cursor = next
}

// Each write of an account's device or desired state is reported once, even if the writer doesn't know the column last_change.
func TestRule10ChangesAreReportedOnce(t *testing.T) {
	t.Parallel()
	test := func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		changes := &changeReader{store: s}
		changes.expect(t, "the start")
		for _, step := range []struct {
			statement string
			want      []ownership.Cliente
		}{
			{"INSERT INTO clientes (cliente, jid, created_at) VALUES (51, 'a', 1), (52, NULL, 1)", []ownership.Cliente{51, 52}},
			{"UPDATE clientes SET desired = 'stopped' WHERE cliente = 51", []ownership.Cliente{51}},
			{"UPDATE clientes SET jid = 'b' WHERE cliente = 52", []ownership.Cliente{52}},
			{"INSERT INTO clientes (cliente, created_at) VALUES (51, 1) ON CONFLICT (cliente) DO UPDATE SET desired = 'running'",
				[]ownership.Cliente{51}},
			{"INSERT INTO clientes (cliente, created_at) VALUES (51, 1) ON CONFLICT (cliente) DO NOTHING", nil},
			{"UPDATE clientes SET chats_paused_until = 1", nil},
		} {
			storetest.Exec(t, s, step.statement)
			changes.expect(t, step.statement, step.want...)
			changes.expect(t, "no change")
		}
		(&changeReader{store: s}).expect(t, "another node's start")
		storetest.Exec(t, s, "UPDATE clientes SET jid = NULL")
		if got, _, err := s.Accounts.Changes(storetest.Context(t), changes.cursor, 1); err != nil || len(got) != 1 {
			t.Errorf("with a limit of 1: %v, %v", got, err)
		}
	}
	t.Run("new", func(t *testing.T) { storetest.OnBoth(t, test) })
	t.Run("upgraded", func(t *testing.T) { storetest.OnUpgraded(t, test) })
}

// A transaction that commits after a later one isn't missed, and causes no repeats while it is open.
func TestChangesOfALongTransaction(t *testing.T) {
	t.Parallel()
	url, ctx := storetest.NewPostgres(t), storetest.Context(t)
	s := storetest.Open(t, url, "n1")
	changes := &changeReader{store: s}
	changes.expect(t, "the start")
	slow, err := pgx.Connect(ctx, url)
	if err != nil {
		t.Fatal(err)
	}
	defer slow.Close(context.WithoutCancel(ctx))
	if _, err := slow.Exec(ctx, "BEGIN; SAVEPOINT s; INSERT INTO clientes (cliente, jid, created_at) VALUES (5, 'a', 1)"); err != nil {
		t.Fatal(err)
	}
	storetest.Exec(t, s, "INSERT INTO clientes (cliente, jid, created_at) VALUES (6, 'b', 1)")
	changes.expect(t, "the later transaction", 6)
	changes.expect(t, "no change")
	if _, err := slow.Exec(ctx, "COMMIT"); err != nil {
		t.Fatal(err)
	}
	changes.expect(t, "the commit", 5)
	changes.expect(t, "no change")
}

// On SQLite, a change is still reported if the row with the latest change was deleted before it.
func TestChangeAfterADeletion(t *testing.T) {
	t.Parallel()
	s := storetest.Open(t, storetest.NewSQLite(t), "n1")
	storetest.Exec(t, s, "INSERT INTO clientes (cliente, created_at) VALUES (5, 1)")
	storetest.Exec(t, s, "UPDATE clientes SET last_change = 1000") // long ago
	changes := &changeReader{store: s}
	changes.expect(t, "the start")
	storetest.Exec(t, s, "DELETE FROM clientes")
	storetest.Exec(t, s, "INSERT INTO clientes (cliente, created_at) VALUES (6, 1)")
	changes.expect(t, "the insert", 6)
}

// A page's limit counts all accounts, and the pages go on after one without a result.
func TestScanNeedingOwnerPages(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, func(t *testing.T, url string) {
		s := storetest.Open(t, url, "n1")
		storetest.Exec(t, s, `INSERT INTO clientes (cliente, jid, desired, created_at) VALUES
			(1, 'a', 'running', 1), (3, 'b', 'running', 1), (4, NULL, 'running', 1), (7, 'c', 'stopped', 1), (9, 'd', 'running', 1)`)
		for _, page := range []struct {
			after, next ownership.Cliente
			want        []ownership.Cliente
		}{{0, 3, []ownership.Cliente{1, 3}}, {3, 7, nil}, {7, 0, []ownership.Cliente{9}}} {
			got, next, err := s.Accounts.ScanNeedingOwner(storetest.Context(t), page.after, 2)
			if err != nil || next != page.next || !slices.Equal(got, page.want) {
				t.Errorf("after %d: got %v, next %d, %v", page.after, got, next, err)
			}
		}
	})
}

// The statements of a sweep use their indexes, on Postgres with and without statistics.
func TestSweepsReadNoWholeTable(t *testing.T) {
	t.Parallel()
	t.Run("sqlite", testSweepPlansOnSQLite)
	t.Run("postgres", testSweepPlansOnPostgres)
}

func testSweepPlansOnSQLite(t *testing.T) {
	lite := storetest.Open(t, storetest.NewSQLite(t), "n1")
	for name, index := range map[string]string{"sqliteChangesSQL": "clientes_changed", "pendingDeletionSQL": "clientes_deleted"} {
		for _, step := range storetest.PlanOnSQLite(t, lite, storetest.SQL("admin."+name)) {
			if strings.Contains(step, " clientes") && !strings.Contains(step, index) {
				t.Errorf("%s: %s", name, step)
			}
		}
	}
}

func testSweepPlansOnPostgres(t *testing.T) {
	ctx := storetest.Context(t)
	conn, err := pgx.Connect(ctx, storetest.NewPostgres(t))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(context.WithoutCancel(ctx))
	for _, setup := range []string{
		"INSERT INTO clientes (cliente, jid, created_at) SELECT c, c, 1 FROM generate_series(1, 20000) c", "ANALYZE clientes",
	} {
		if _, err := conn.Exec(ctx, setup); err != nil {
			t.Fatal(err)
		}
		for name, args := range map[string]string{
			"postgresChangesSQL": "'4000000000:4000000000:', 5000", "needingOwnerSQL": "'{7,8}'", "scanSQL": "0, 100", "pendingDeletionSQL": "",
		} {
			for _, mode := range []string{"force_generic_plan", "force_custom_plan"} {
				if plan := storetest.PlanOf(t, conn, mode, storetest.SQL("admin."+name), args); strings.Contains(plan, "Seq Scan") {
					t.Errorf("%s, %s, after %s:\n%s", name, mode, setup, plan)
				}
			}
		}
	}
}
