package integration_test

import (
	"context"
	"errors"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/testwait"
	"session-manager/node/store"
	"session-manager/node/store/database"
	"session-manager/node/store/storetest"
)

// asRole creates a role with the given settings. It returns a store opened as superuser, and the URL for the new role.
func asRole(t *testing.T, url string, settings ...string) (*store.Store, string) {
	t.Helper()
	admin := storetest.Open(t, url, "admin")
	role := storetest.NewRoleName()
	statements := []string{"CREATE ROLE " + role + " LOGIN SUPERUSER"}
	for _, s := range settings {
		statements = append(statements, "ALTER ROLE "+role+" SET "+s)
	}
	for _, s := range statements {
		if _, err := admin.DB.Exec(storetest.Context(t), s); err != nil {
			t.Fatal(err)
		}
	}
	return admin, strings.Replace(url, "postgres@", role+"@", 1)
}

// TestOpenRemovesOnlyItsOwnRoleSettings checks that Open sets nothing on the database role, which other programs may
// use too. It removes the settings that release 700ff08 made, and keeps those of an operator.
func TestOpenRemovesOnlyItsOwnRoleSettings(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		before []string
		after  string
	}{
		"nothing is set": {nil, ""},
		"set by release 700ff08": {[]string{"idle_in_transaction_session_timeout = '1500ms'", "tcp_user_timeout = '1500ms'",
			"work_mem = '8MB'"}, "work_mem=8MB"},
		"set by an operator": {[]string{"idle_in_transaction_session_timeout = '1min'", "tcp_user_timeout = '1500ms'"},
			"idle_in_transaction_session_timeout=1min"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			admin, url := asRole(t, storetest.NewPostgres(t), c.before...)
			s := storetest.Open(t, url, "n1")
			role := storetest.Column(t, s, "SELECT current_user::text")[0]
			got := storetest.Column(t, admin, "SELECT coalesce(array_to_string(rolconfig, ' '), '') FROM pg_roles WHERE rolname = '"+role+"'")[0]
			if got != c.after {
				t.Errorf("the role has %q, want %q", got, c.after)
			}
			if got := storetest.Column(t, s, "SELECT current_setting('idle_in_transaction_session_timeout')")[0]; got != "1500ms" {
				t.Errorf("the store's connections have a timeout of %s, want 1500ms", got)
			}
		})
	}
}

func TestCommitsAreSynchronousWhateverTheRoleDefault(t *testing.T) {
	t.Parallel()
	shared := storetest.NewPostgres(t)
	for before, want := range map[string]string{"off": "on", "local": "on", "remote_write": "on", "on": "on", "remote_apply": "remote_apply"} {
		_, url := asRole(t, shared, "synchronous_commit = "+before)
		s := storetest.Open(t, url, "n1")
		polled := ""
		if err := s.DB.Polls.QueryRowContext(storetest.Context(t), "SELECT current_setting('synchronous_commit')").Scan(&polled); err != nil {
			t.Fatal(err)
		}
		if got := storetest.Column(t, s, "SELECT current_setting('synchronous_commit')")[0]; got != want || polled != want {
			t.Errorf("role default %s: got %s, and %s for polls; want %s", before, got, polled, want)
		}
	}
}

// TestOtherNodesAreListed checks that a store lists the other nodes that are connected to its database, but not those
// of another database.
func TestOtherNodesAreListed(t *testing.T) {
	t.Parallel()
	storetest.OnBoth(t, testOtherNodesAreListed)
}

func testOtherNodesAreListed(t *testing.T, url string) {
	newDatabase := storetest.NewPostgres
	if strings.HasPrefix(url, "sqlite:") {
		newDatabase = storetest.NewSQLite
	}
	storetest.Open(t, newDatabase(t), "elsewhere")

	s := storetest.Open(t, url, "n1")
	other, err := store.Open(storetest.Context(t), store.Config{URL: url, Process: storetest.Process(url, "n2"), Log: storetest.DiscardLogger})
	if err != nil {
		t.Fatal(err)
	}
	if got, err := s.DB.OtherNodes(storetest.Context(t)); err != nil || len(got) != 1 ||
		got[0] != map[string]string{"postgres": "n2", "sqlite": "another process"}[s.DB.Kind()] {
		t.Errorf("got %q, %v", got, err)
	}
	if err := other.Close(); err != nil {
		t.Fatal(err)
	}
	testwait.Eventually(t, "the server to notice the closed connections", func() bool {
		got, err := s.DB.OtherNodes(storetest.Context(t))
		if err != nil {
			t.Fatal(err)
		}
		return len(got) == 0
	})
}

// TestSlowConnectIsAwaited checks that a statement waits, up to its own timeout, for a server that is slow to accept
// connections.
func TestSlowConnectIsAwaited(t *testing.T) {
	t.Parallel()
	ctx := storetest.Context(t)
	server, url := storetest.StartPrivateServer(t)
	db, err := database.Open(ctx, database.Config{URL: url})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	if err := server.Pause(); err != nil {
		t.Fatal(err)
	}
	opened := make(chan error, 1)
	go func() { opened <- db.PingContext(ctx) }()
	select {
	case err = <-opened:
		t.Errorf("the ping returned before its own timeout: %v", err)
	case <-time.After(database.HostTimeout + database.HostTimeout/4):
	}
	if err := server.Resume(); err != nil {
		t.Fatal(err)
	}
	if err == nil {
		err = <-opened
	}
	if err != nil {
		t.Error(err)
	}
}

// TestOpenWithOneConnection checks that a limit of one connection works, although migrations need a second one.
func TestOpenWithOneConnection(t *testing.T) {
	t.Parallel()
	s, err := store.Open(storetest.Context(t), store.Config{URL: storetest.EmptyPostgres(t), Log: storetest.DiscardLogger, MaxConns: 1})
	if err != nil {
		t.Fatal(err)
	}
	_ = s.Close()
}

// TestTooManyConnections checks that the error for too few connections says what to do.
func TestTooManyConnections(t *testing.T) {
	t.Parallel()
	ctx := storetest.Context(t)
	address, err := url.Parse(storetest.NewPostgres(t))
	if err != nil {
		t.Fatal(err)
	}
	admin := storetest.Open(t, address.String(), "admin")
	role := storetest.NewRoleName()
	for _, statement := range []string{"CREATE ROLE " + role + " LOGIN CONNECTION LIMIT 1",
		"GRANT ALL ON ALL TABLES IN SCHEMA public TO " + role} {
		if _, err := admin.DB.Exec(ctx, statement); err != nil {
			t.Fatal(err)
		}
	}
	address.User = url.User(role)
	// A store needs one connection for statements and one for polls.
	s, err := store.Open(ctx, store.Config{URL: address.String(), Log: storetest.DiscardLogger})
	if err == nil {
		_ = s.Close()
	}
	if !errors.Is(err, account.ErrStoreUnavailable) || !strings.Contains(err.Error(), "--store-connections") {
		t.Errorf("got %v, want ErrStoreUnavailable with a hint", err)
	}
}

// TestConnectionPoolIsFair checks that callers get scarce connections in order of arrival. Otherwise some would wait
// longer than the statement timeout.
func TestConnectionPoolIsFair(t *testing.T) {
	// Not parallel: other tests would delay some of its goroutines more than others.
	ctx := storetest.Context(t)
	s, err := store.Open(ctx, store.Config{URL: storetest.NewPostgres(t), Log: storetest.DiscardLogger, MaxConns: 2})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	const rounds = 20
	var done [50]atomic.Int64
	var callers sync.WaitGroup
	running, stop := context.WithCancel(ctx)
	defer stop()
	for i := range done {
		callers.Go(func() {
			for running.Err() == nil {
				if _, err := s.DB.Exec(ctx, "SELECT pg_sleep(0.001)"); err != nil {
					t.Error(err)
					stop()
				}
				if done[i].Add(1) == rounds {
					stop()
				}
			}
		})
	}
	callers.Wait()
	// A stalled server process or thread holds back the one caller that it serves, so a few may lag. A pool that picks
	// a random waiter leaves most callers behind.
	var lagging []int64
	for i := range done {
		if n := done[i].Load(); n < rounds*3/4 {
			lagging = append(lagging, n)
		}
	}
	if len(lagging) > len(done)/10 {
		t.Errorf("%d of %d callers ran only %v statements while another ran %d", len(lagging), len(done), lagging, rounds)
	}
}

func TestSQLiteFilesArePrivate(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	storetest.Open(t, "sqlite:"+dir+"/store.db", "n1")
	files, err := filepath.Glob(dir + "/store.db*")
	if err != nil || len(files) < 3 {
		t.Fatal(files, err)
	}
	for _, file := range files {
		if info, err := os.Stat(file); err != nil || info.Mode().Perm() != 0o600 {
			t.Errorf("%s: %v, %v", filepath.Base(file), info.Mode(), err)
		}
	}
}
