package integration_test

import (
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgconn"

	"session-manager/bench/testkit/postgres"
	"session-manager/node/lib/testwait"
	"session-manager/node/store/database"
)

func TestSurveyShowsReplication(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	primary, standby := postgres.StartPair(t)
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	connect := func(options string) *pgconn.PgConn {
		conn, err := pgconn.Connect(ctx, primary.URL()+options)
		check(err)
		t.Cleanup(func() { _ = conn.Close(ctx) })
		return conn
	}
	admin := connect("&synchronous_commit=local")
	exec := func(statement string) { check(admin.Exec(ctx, statement).Close()) }

	exec("CREATE ROLE node LOGIN")
	db, err := database.Open(ctx, database.Config{URL: strings.Replace(postgres.ClusterURL(primary, standby), "postgres@", "node@", 1)})
	check(err)
	defer db.Close()
	await := func(description string, want database.Replication, second func(database.Host) bool) {
		t.Helper()
		testwait.Eventually(t, description, func() bool {
			hosts := db.Survey(ctx)
			return hosts[0].IsPrimary() && hosts[0].Replication == want && second(hosts[1]) && !hosts[1].IsSamePrimary(hosts[0])
		})
	}
	following := func(h database.Host) bool { return h.Err == nil && h.Standby && !h.Detached }
	detached := func(h database.Host) bool { return h.Detached }
	dead := func(h database.Host) bool { return h.Err != nil && h.Name == standby.Address() }

	connect("&replication=true&application_name=pg_basebackup")
	connect("&replication=database&application_name=subscriber")
	await("one standby among three senders", database.Replication{StatesHidden: true, Standbys: 1, Synchronous: 1, Required: 1}, following)

	exec("GRANT pg_read_all_stats TO node")
	await("the standby's state", database.Replication{Standbys: 1, Synchronous: 1, Required: 1}, following)

	check(standby.Set(ctx, "primary_conninfo", ""))
	await("a survey while commits hang", database.Replication{Required: 1}, detached)

	check(standby.Promote(ctx))
	exec("SELECT pg_create_physical_replication_slot('standby')")
	await("two primaries and a slot", database.Replication{Required: 1, UnusedSlot: true}, database.Host.IsPrimary)

	standby.Kill()
	exec("CREATE ROLE rds_superuser")
	await("a managed service", database.Replication{Hidden: true}, dead)

	exec("DROP ROLE rds_superuser; REVOKE SELECT ON pg_stat_replication FROM PUBLIC")
	await("a denied view", database.Replication{Hidden: true}, dead)
}
