package database

import (
	"cmp"
	"context"
	"errors"
	"net"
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

	names    map[string]string // host names by IP address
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
	return nil
}

func (a *connectAttempt) lookup(ctx context.Context, host string) ([]string, error) {
	addresses, err := a.original.LookupFunc(ctx, host)
	for _, address := range addresses {
		a.names[address] = host
	}
	return addresses, err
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
	if err := a.prepare(ctx, conn); err != nil {
		a.rejected[address] = err
		return err
	}

	a.accepted.Store(conn)
	return nil
}

// prepare applies the store's settings to conn, and checks that its server is the current primary and can commit.
func (a *connectAttempt) prepare(ctx context.Context, conn *pgconn.PgConn) error {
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
	host := a.hostOf(conn)
	conn.CustomData()[hostKey] = host
	return a.hosts.accept(host, lineage)
}

// hostOf returns the host of conn as the URL names it.
func (a *connectAttempt) hostOf(conn *pgconn.PgConn) string {
	address := conn.Conn().RemoteAddr().String()
	ip, port, err := net.SplitHostPort(address)
	if err != nil {
		return address // a Unix socket
	}
	return net.JoinHostPort(cmp.Or(a.names[ip], ip), port)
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
