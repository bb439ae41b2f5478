package integration_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"session-manager/bench/testkit/ports"
	"session-manager/bench/testkit/testbin"
	"session-manager/node/account"
	"session-manager/node/lib/platform"
	"session-manager/node/lib/testwait"
	"session-manager/node/ownership"
	"session-manager/node/store"
	"session-manager/node/store/database"
	"session-manager/node/store/storetest"
)

// startPooler starts a PgBouncer in front of a new database and returns its address.
func startPooler(t *testing.T, mode string, options ...string) string {
	t.Helper()
	path := testbin.Require(t, "pgbouncer", "pgbouncer")
	u, err := url.Parse(storetest.EmptyPostgres(t))
	if err != nil {
		t.Fatal(err)
	}
	direct, err := pgx.Connect(storetest.Context(t), u.String())
	if err != nil {
		t.Fatal(err)
	}
	// Change the database's default, so that a setting which the pooler drops isn't in effect anyway.
	_, err = direct.Exec(storetest.Context(t),
		`DO $$ BEGIN EXECUTE format('ALTER DATABASE %I SET default_transaction_isolation = serializable',
		current_database()); END $$`)
	if err = errors.Join(err, direct.Close(storetest.Context(t))); err != nil {
		t.Fatal(err)
	}
	port, err := ports.Reserve(ports.Loopback)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(port.Close)
	config := filepath.Join(t.TempDir(), "pgbouncer.ini")
	text := fmt.Sprintf("[databases]\n* = host=%s port=%s user=%s\n[pgbouncer]\nlisten_addr = 127.0.0.1\n"+
		"listen_port = %d\nauth_type = any\nunix_socket_dir =\n"+
		"pool_mode = %s\ndefault_pool_size = 30\n%s\n",
		u.Hostname(), u.Port(), u.User.Username(), port.Number(), mode, strings.Join(options, "\n"))
	if err := os.WriteFile(config, []byte(text), 0o644); err != nil {
		t.Fatal(err)
	}
	args := []string{config}
	if os.Geteuid() == 0 {
		args = []string{"-u", "nobody", config}
	}
	command := exec.Command(path, args...)
	var stderr strings.Builder
	command.Stderr = &stderr
	command.SysProcAttr = platform.EndWithParent(syscall.SIGKILL)
	if err := command.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = command.Process.Kill(); _ = command.Wait() })
	u.Host = net.JoinHostPort(ports.Loopback, fmt.Sprint(port.Number()))
	for limit := time.Now().Add(testwait.Timeout); ; time.Sleep(20 * time.Millisecond) {
		conn, err := pgx.Connect(storetest.Context(t), u.String())
		if err == nil {
			_ = conn.Close(context.Background())
			return u.String()
		}
		if time.Now().After(limit) {
			_ = command.Process.Kill()
			t.Fatalf("%v; pgbouncer's output: %s", err, stderr.String())
		}
	}
}

// TestSessionPoolingWorks checks that a store works behind a pooler with session pooling, with the settings that its
// connections need.
func TestSessionPoolingWorks(t *testing.T) {
	t.Parallel()
	for name, options := range map[string]string{"rejects startup parameters": "", "ignores startup parameters": ignoreStartupParameters} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			testSessionPooling(t, options)
		})
	}
}

const ignoreStartupParameters = "ignore_startup_parameters = " +
	"idle_in_transaction_session_timeout,default_transaction_isolation,tcp_user_timeout"

func testSessionPooling(t *testing.T, options string) {
	address := startPooler(t, "session", options)
	u, err := url.Parse(address)
	if err != nil {
		t.Fatal(err)
	}
	q := u.Query()
	q.Set("search_path", "it's, public")
	q.Set("options", `-c lock_timeout=7s --my.note=a\ b`)
	u.RawQuery = strings.ReplaceAll(q.Encode(), "+", "%20") // libpq doesn't decode "+" as a space
	s := storetest.Open(t, u.String(), "n1")
	for name, want := range map[string]string{"idle_in_transaction_session_timeout": "1500ms", "search_path": "it's, public",
		"lock_timeout": "7s", "my.note": "a b",
		"default_transaction_isolation": "read committed", "tcp_user_timeout": "1500ms"} {
		if got := storetest.Column(t, s, "SELECT current_setting('"+name+"')"); len(got) != 1 || got[0] != want &&
			got[0] != strings.TrimSuffix(want, "ms") {
			t.Errorf("%s is %v, want %s", name, got, want)
		}
	}
	storetest.Acquire(t, s, 51, 7)
	if _, _, err := s.Fences.Raise(storetest.Context(t), 51, ownership.Token{Generation: 1, Revision: 6}, nil); err == nil {
		t.Error("the fence accepted a lower token")
	}
}

// TestTransactionPoolingIsRejected checks that Open rejects a pooler in transaction mode, with an error that says what
// to configure.
func TestTransactionPoolingIsRejected(t *testing.T) {
	t.Parallel()
	for _, options := range []string{"", ignoreStartupParameters, "server_round_robin = 1"} {
		testTransactionPooling(t, options)
	}
}

func testTransactionPooling(t *testing.T, options string) {
	url := startPooler(t, "transaction", options)
	openServers(t, url, 3)

	s, err := store.Open(storetest.Context(t), store.Config{URL: url,
		Process: ownership.Process{Node: "n1", Incarnation: "i1"}, Log: storetest.DiscardLogger})
	if err == nil {
		_ = s.Close()
	}
	if !errors.Is(err, database.ErrMisconfigured) || !strings.Contains(err.Error(), "pool_mode = session") {
		t.Errorf("got %v", err)
	}
	// The server's next user must not get the store's settings.
	conn, err := pgx.Connect(storetest.Context(t), url)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(context.Background())
	var timeout string
	err = conn.QueryRow(storetest.Context(t), "SELECT current_setting('idle_in_transaction_session_timeout')",
		pgx.QueryExecModeSimpleProtocol).Scan(&timeout)
	if err != nil || timeout != "0" {
		t.Errorf("another client's connection has a timeout of %s, want 0: %v", timeout, err)
	}
}

// openServers makes a pooler open n connections to Postgres, and leaves them idle.
func openServers(t *testing.T, url string, n int) {
	for range n {
		conn, err := pgx.Connect(t.Context(), url)
		storetest.Must(t, err)
		defer conn.Close(t.Context())

		tx, err := conn.Begin(t.Context())
		storetest.Must(t, err)
		defer tx.Rollback(t.Context())
	}
}

// isReportedAsFull reports whether the store treats err as an outage, and names the flag that helps.
func isReportedAsFull(err error) bool {
	err = new(database.Client).WrapError(err)
	return errors.Is(err, account.ErrStoreUnavailable) && !errors.Is(err, account.ErrStoreFailed) &&
		strings.Contains(err.Error(), "--store-connections")
}

func TestFullPgBouncerIsExplained(t *testing.T) {
	t.Parallel()
	for _, limit := range []string{"max_client_conn = 5", "max_db_connections = 5\nquery_wait_timeout = 2"} {
		db := openPool(t, startPooler(t, "session", limit), "node")

		var rejection error
		for range 6 {
			conn, err := db.Conn(storetest.Context(t))
			if rejection = err; err != nil {
				break
			}
			defer conn.Close()
		}
		if !isReportedAsFull(rejection) {
			t.Errorf("%s: %v isn't reported as a full pooler", limit, rejection)
		}
	}
}

func TestFullSupavisorIsExplained(t *testing.T) {
	t.Parallel()
	for message, want := range map[string]bool{
		"(EMAXCONNSESSION) max clients reached in session mode - max clients are limited to pool_size: 15": true,

		"Max client connections reached": true,
		"cache lookup failed for type 1": false,
	} {
		if got := isReportedAsFull(&pgconn.PgError{Severity: "FATAL", Code: "XX000", Message: message}); got != want {
			t.Errorf("%s: got %v, want %v", message, got, want)
		}
	}
}
