package database

import (
	"cmp"
	"context"
	"errors"
	"net"
	"strconv"
	"sync/atomic"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// errNoCancel is what pgx gets when it tries to send a cancel request.
var errNoCancel = errors.New("statements are not canceled")

// connectAttempt holds the state of pgx's hooks for one new connection. pgx looks up all hosts, and then dials and validates one after
// the other until it accepts one.
type connectAttempt struct {
	original pgconn.Config // has the hooks that the attempt wraps
	hosts    *hostChoice   // nil if the URL has one host
	setup    []string      // statements that apply the settings that a pooler rejects at startup

	names    map[string]string // hosts as the URL names them, by address
	rejected map[string]error  // results of failed validations, by address
	accepted atomic.Pointer[pgconn.PgConn]
}

// beforeConnect prepares the configuration of one new connection.
func (c Config) beforeConnect(ctx context.Context, conn *pgx.ConnConfig) error {
	*conn = *conn.Copy() // pgx may share its settings with other connections
	if err := c.setPassword(ctx, conn); err != nil {
		return err
	}

	a := &connectAttempt{original: conn.Config, names: make(map[string]string), rejected: make(map[string]error)}
	if c.pooler {
		a.setup = extractSettings(conn)
	}
	if len(hostNames(&conn.Config)) > 1 {
		a.hosts = c.hosts
		a.hosts.reorder(&conn.Config)
	}

	conn.LookupFunc = a.lookup
	conn.DialFunc = a.dial
	conn.ValidateConnect = a.validate
	conn.OnPgError = a.survivesError
	return nil
}

// lookup records which host each address belongs to, because pgx's other hooks see only addresses.
func (a *connectAttempt) lookup(ctx context.Context, host string) ([]string, error) {
	ips, err := a.original.LookupFunc(ctx, host)
	for _, t := range targets(&a.original) {
		if t.Host != host {
			continue
		}
		for _, ip := range ips {
			a.names[net.JoinHostPort(ip, strconv.Itoa(int(t.Port)))] = hostName(t)
		}
	}
	return ips, err
}

// dial connects to a host. Once a connection is accepted, pgx dials again only to cancel a statement, which could expose an unreplicated
// commit (replicated.go). dial then closes the connection, and the server aborts the statement unless it is committing.
func (a *connectAttempt) dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn := a.accepted.Load()
	if conn == nil || network != "unix" && address != conn.Conn().RemoteAddr().String() { // a rejected host's cancel request may be late
		return a.original.DialFunc(ctx, network, address)
	}

	_ = conn.Conn().Close()
	return nil, errNoCancel
}

// validate decides whether to use a host that has accepted the login. A rejection is final, because with sslmode=prefer pgx tries the
// same address again without TLS.
func (a *connectAttempt) validate(ctx context.Context, conn *pgconn.PgConn) error {
	address := conn.Conn().RemoteAddr().String()
	if err := a.rejected[address]; err != nil {
		return err
	}
	if err := a.prepare(ctx, conn, cmp.Or(a.names[address], address)); err != nil {
		a.rejected[address] = err
		return err
	}

	a.accepted.Store(conn)
	return nil
}

// prepare applies the store's settings to conn, and checks that its server is the current primary and can commit.
func (a *connectAttempt) prepare(ctx context.Context, conn *pgconn.PgConn, host string) error {
	if checkSessionAttrs := a.original.ValidateConnect; checkSessionAttrs != nil {
		if err := checkSessionAttrs(ctx, conn); err != nil {
			return err
		}
	}

	synchronous, err := applySettings(ctx, conn, a.setup)
	if err == nil && synchronous {
		err = awaitStandby(ctx, conn)
	}
	if err != nil || a.hosts == nil {
		return err
	}

	lineage, err := readLineage(ctx, conn)
	if err != nil {
		return err
	}
	conn.CustomData()[hostKey] = host
	return a.hosts.accept(host, lineage)
}

// survivesError reports whether a connection stays open after an error. One that has become read-only is closed, because only a new
// connection can find the current primary.
func (a *connectAttempt) survivesError(conn *pgconn.PgConn, err *pgconn.PgError) bool {
	return err.Code != "25006" && a.original.OnPgError(conn, err) // read_only_sql_transaction
}

// queryRow runs statements without preparing them, and returns the first row of the last one as text.
func queryRow(ctx context.Context, conn *pgconn.PgConn, statements string) (row []string, err error) {
	results, err := conn.Exec(ctx, statements).ReadAll()
	if err != nil {
		return nil, err
	}
	for _, value := range results[len(results)-1].Rows[0] {
		row = append(row, string(value))
	}
	return row, nil
}
