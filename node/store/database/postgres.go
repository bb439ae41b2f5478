package database

import (
	"context"
	"database/sql"
	"database/sql/driver"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"strings"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"

	"session-manager/node/account"
	"session-manager/node/lib/platform"
	"session-manager/node/ownership"
)

const (
	defaultConns = 16
	// pollConns is the number of polls that may overlap: PollTimeout divided by Poll, in ownership.Timing.
	pollConns = 4
	// deadPeerTimeout is how long the other end of a connection or transaction may be silent before it is dropped (rule
	// 11). A paused process must not keep a fence locked against its successor.
	deadPeerTimeout = 1500 * time.Millisecond
	// HostTimeout is the time limit for connecting to a host.
	HostTimeout = 2 * time.Second
	// migrationLock is the advisory lock for migrations. The number is arbitrary.
	migrationLock = 0x5e55_1047
)

// discover chooses the host to connect to, and checks for a pooler in front of it.
func (c *Config) discover(ctx context.Context) (err error) {
	c.hosts = &hostChoice{}
	chooseHost(ctx, *c)

	c.pooler, err = detectPooler(ctx, *c)
	return err
}

func openPostgres(cfg Config) (*DB, error) {
	c, err := postgresConfig(cfg)
	if err != nil {
		return nil, err
	}
	// A server that gets connection requests from many nodes at once accepts them slowly. Giving up earlier than the
	// waiting statement would fail that statement, and make the server start over.
	c.ConnConfig.ConnectTimeout = StatementTimeout
	conns := cfg.MaxConns
	if conns == 0 {
		conns = defaultConns
	}
	c.MaxConns = int32(max(conns, 2)) // one holds the migration lock while another migrates

	c.ConnConfig.Tracer = cfg.timer
	c.BeforeConnect = cfg.beforeConnect
	c.PrepareConn = func(_ context.Context, conn *pgx.Conn) (bool, error) { return !cfg.hosts.isStale(conn.PgConn()), nil }
	c.ShouldPing = func(_ context.Context, p pgxpool.ShouldPingParams) bool {
		return p.IdleDuration > time.Second && !cfg.hosts.isStale(p.Conn.PgConn()) // pgx's default, but a former host may be dead
	}
	pool, err := pgxpool.NewWithConfig(context.Background(), c)
	if err != nil {
		return nil, err
	}

	queue := newConnQueue(int(c.MaxConns))
	db := sql.OpenDB(fifoConnector{connector{stdlib.GetPoolConnector(pool)}, pool, queue})
	db.SetMaxIdleConns(0) // the pool keeps idle connections
	return &DB{
		DB: db, Kind: "postgres", pool: pool, queue: queue,
		otherNodes: func(ctx context.Context) ([]string, error) { return connectedNodes(ctx, db, cfg.Process) },
		openPolls:  func() (*sql.DB, error) { return openPostgresPolls(cfg) },
		lock:       func(ctx context.Context, fn func() error) error { return advisoryLock(ctx, db, fn) },
	}, nil
}

// fifoConnector takes connections from a pool that serves callers in order of arrival. database/sql picks a random
// waiter, so with thousands waiting, some would wait many times as long as others.
type fifoConnector struct {
	driver.Connector
	pool  *pgxpool.Pool
	queue *connQueue
}

// Connect waits for a connection. An urgent caller skips the queue.
func (c fifoConnector) Connect(ctx context.Context) (driver.Conn, error) {
	leave, err := c.queue.enter(ctx)
	if err != nil {
		return nil, err
	}
	defer leave()

	return c.Connector.Connect(ctx)
}

// Close closes the pool. sql.DB calls it when it is closed.
func (c fifoConnector) Close() error {
	c.pool.Close()
	return nil
}

func openPostgresPolls(cfg Config) (*sql.DB, error) {
	c, err := postgresConfig(cfg)
	if err != nil {
		return nil, err
	}
	dropStale := stdlib.OptionResetSession(func(_ context.Context, conn *pgx.Conn) error {
		if cfg.hosts.isStale(conn.PgConn()) {
			return driver.ErrBadConn
		}
		return nil
	})

	db := sql.OpenDB(connector{stdlib.GetConnector(*c.ConnConfig, stdlib.OptionBeforeConnect(cfg.beforeConnect), dropStale)})
	db.SetMaxOpenConns(pollConns)
	db.SetMaxIdleConns(pollConns) // never close an idle one
	return db, nil
}

// postgresConfig parses the URL and adds the settings of the startup message. Config.beforeConnect completes the result.
func postgresConfig(cfg Config) (*pgxpool.Config, error) {
	pool, err := parseURL(cfg.URL)
	if file := (*fs.PathError)(nil); errors.As(err, &file) {
		return nil, fmt.Errorf("cannot read a file named in the URL or in a PG variable: %w", file)
	}
	if err != nil && strings.Contains(err.Error(), ": failed to configure TLS (") {
		return nil, fmt.Errorf("check sslmode, sslrootcert, sslcert and sslkey in the URL and the PG variables: %w", errors.Unwrap(err))
	}
	if err != nil {
		// pgx's error may contain the URL with its password.
		return nil, errors.New("invalid URL; use postgres://USER@HOST:PORT/DATABASE")
	}
	c := pool.ConnConfig
	c.RuntimeParams["application_name"] = applicationName(cfg.Process)
	c.RuntimeParams["default_transaction_isolation"] = "read committed" // for statements outside of transactions; BeginTx covers the others
	c.RuntimeParams["idle_in_transaction_session_timeout"] = fmt.Sprint(deadPeerTimeout.Milliseconds())
	c.RuntimeParams["tcp_user_timeout"] = fmt.Sprint(deadPeerTimeout.Milliseconds())
	c.RuntimeParams["tcp_keepalives_idle"] = "10" // in seconds; otherwise Postgres would list a dead machine's connections for hours
	c.RuntimeParams["tcp_keepalives_interval"] = "2"

	c.ConnectTimeout = HostTimeout
	dialer := &net.Dialer{Timeout: HostTimeout, KeepAlive: 5 * time.Second, Control: setUserTimeout}
	c.DialFunc = dialer.DialContext
	return pool, nil
}

// setUserTimeout makes the kernel drop a connection whose peer doesn't acknowledge data in time.
func setUserTimeout(_, _ string, conn syscall.RawConn) error {
	return platform.SetUserTimeout(conn, deadPeerTimeout)
}

// applicationName returns the name of a process's connections, at most Postgres's 63 bytes. The unique incarnation
// comes first.
func applicationName(p ownership.Process) string {
	name := applicationPrefix(p) + p.Node
	return name[:min(len(name), 63)]
}

// applicationPrefix returns the prefix of the names of a process's connections. Postgres replaces non-ASCII characters in
// the rest. Package migrations relies on the names not starting with "sm ".
func applicationPrefix(p ownership.Process) string { return "sm1 " + p.Incarnation + " " }

func advisoryLock(ctx context.Context, db *sql.DB, fn func() error) error {
	conn, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	if _, err := conn.ExecContext(ctx, "SELECT pg_advisory_lock($1)", migrationLock); err != nil {
		return err
	}
	defer conn.ExecContext(context.WithoutCancel(ctx), "SELECT pg_advisory_unlock($1)", migrationLock)
	return fn()
}

// EndTransactions terminates the Postgres connections of a process that are in a transaction, and returns how many
// there were. It skips those that are committing, whose rows would become visible before a standby has them.
func (d *DB) EndTransactions(ctx context.Context, process ownership.Process) (ended int, err error) {
	err = d.QueryRowContext(ctx, `SELECT count(*) FILTER (WHERE pg_terminate_backend(pid)) FROM pg_stat_activity
		WHERE starts_with(application_name, $1) AND pid <> pg_backend_pid() AND xact_start IS NOT NULL
			AND coalesce(wait_event, '') !~* '^(SyncRep|WAL)'`, applicationPrefix(process)).Scan(&ended)
	return ended, err
}

// connectedNodes returns the names of the nodes other than self that are connected to the database.
func connectedNodes(ctx context.Context, db *sql.DB, self ownership.Process) (nodes []string, err error) {
	rows, err := db.QueryContext(ctx, `SELECT DISTINCT regexp_replace(application_name, '^sm1 \S+ ', '') FROM pg_stat_activity
		WHERE datname = current_database() AND application_name LIKE 'sm1 %' AND NOT starts_with(application_name, $1)`, applicationPrefix(self))
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var node string
		if err := rows.Scan(&node); err != nil {
			return nil, err
		}
		nodes = append(nodes, node)
	}
	return nodes, rows.Err()
}

// Explain adds advice to a database error whose remedy isn't obvious.
func Explain(err error) error {
	if isDamage(err) && !errors.Is(err, account.ErrStoreDamaged) {
		return fmt.Errorf("%w: %w", err, account.ErrStoreDamaged)
	}
	if IsCode(err, "53300") { // too_many_connections
		return fmt.Errorf("%w: raise max_connections or the role's connection limit in Postgres, "+
			"or lower --store-connections on each node", err)
	}
	if isPoolerFull(err) {
		return fmt.Errorf("%w: the connection pooler must admit --store-connections + 5 clients per node: "+
			"raise its pool size and client limit, or lower --store-connections", err)
	}
	if IsLoginError(err) {
		return fmt.Errorf("%w: %w: check the password (in --store or --store-password-file), and that the role is allowed to log in",
			ErrLogin, err)
	}
	if IsCode(err, "42501") { // insufficient_privilege
		return fmt.Errorf("%w: the role needs access to its tables, and permission to create them (not granted by default since Postgres 15): "+
			"GRANT CREATE ON SCHEMA public TO the role, in this database", err)
	}
	if IsCode(err, "3F000") { // invalid_schema_name
		return fmt.Errorf("%w: search_path has no existing schema that the role can use: "+
			"CREATE SCHEMA ... AUTHORIZATION the role, in this database", err)
	}
	if isUnsupportedParameter(err) || errors.Is(err, errSettingsDropped) {
		return fmt.Errorf("%w: a connection pooler was added in front of Postgres; restart this node", err)
	}
	return err
}
