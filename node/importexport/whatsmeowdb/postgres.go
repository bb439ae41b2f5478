package whatsmeowdb

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"strconv"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/stdlib"
	"go.mau.fi/util/dbutil"

	"session-manager/node/store/database"
)

const (
	// applicationName marks our connections, which don't count as the gateway's.
	applicationName = "session-manager import"
	// disconnectGrace is how long connections may linger after their program has exited. Postgres notices within
	// milliseconds, unless it is busy.
	disconnectGrace = 3 * time.Second
	pollInterval    = 50 * time.Millisecond
	connectTimeout  = 10 * time.Second
)

// server is a gateway's database on Postgres.
type server struct {
	config *pgx.ConnConfig
	name   string
}

// openServer connects to Postgres.
func openServer(ctx context.Context, text string) (*gateway, error) {
	s, err := findServer(text)
	if err != nil {
		return nil, err
	}
	if err := s.checkIdle(ctx); err != nil {
		return nil, err
	}
	db, err := s.openLive(ctx)
	if err != nil {
		return nil, err
	}
	return &gateway{name: s.name, reader: db, location: s}, nil
}

func findServer(text string) (*server, error) {
	config, err := pgx.ParseConfig(text)
	if err != nil { // pgx's error may contain the password
		return nil, errors.New("invalid URL; use postgres://USER@HOST:PORT/DATABASE")
	}
	config.RuntimeParams["application_name"] = applicationName
	config.ConnectTimeout = connectTimeout
	redacted := url.URL{Scheme: "postgres", User: url.User(config.User), Path: config.Database,
		Host: net.JoinHostPort(config.Host, strconv.Itoa(int(config.Port)))}
	return &server{config, redacted.String()}, nil
}

func (s *server) openLive(context.Context) (*dbutil.Database, error) {
	db := stdlib.OpenDB(*s.config)
	db.SetMaxOpenConns(1)
	return wrap(db, "postgres")
}

// checkIdle returns an error if other programs are connected to the database.
func (s *server) checkIdle(ctx context.Context) error {
	conn, err := pgx.ConnectConfig(ctx, s.config)
	if err != nil {
		return fmt.Errorf("%s: %w", s.name, database.Explain(err))
	}
	defer conn.Close(ctx)
	for deadline := time.Now().Add(disconnectGrace); ; {
		var others int
		var example string
		// Only a superuser can see the details of other roles' connections. Postgres's own processes have no role.
		err := conn.QueryRow(ctx, `SELECT count(*), coalesce(min(format('%s at %s, process %s', coalesce(nullif(application_name, ''), usename),
			coalesce(host(client_addr), 'the same machine'), pid)), '') FROM pg_stat_activity
			WHERE datname = current_database() AND usesysid IS NOT NULL AND pid <> pg_backend_pid()
			AND application_name IS DISTINCT FROM $1`, applicationName).Scan(&others, &example)
		if err != nil {
			return fmt.Errorf("%s: %w", s.name, err)
		}
		if others == 0 {
			return nil
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("%s has %d other connections (%s): stop the other gateway first, without logging out", s.name, others, example)
		}
		select {
		case <-time.After(pollInterval):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
