package postgres

import (
	"bytes"
	"context"
	"fmt"
	"strings"

	"github.com/jackc/pgx/v5"

	"session-manager/bench/testkit"
)

// clone fills the data directory with a copy of primary, which the server then follows.
func (s *Server) clone(ctx context.Context, primary *Server) error {
	out, err := s.command(ctx, "pg_basebackup", "--pgdata", s.data(), "--dbname", primary.URL(), "--write-recovery-conf",
		"--checkpoint=fast", "--no-sync").CombinedOutput()
	if err != nil {
		return fmt.Errorf("pg_basebackup: %w: %s", err, bytes.TrimSpace(out))
	}
	return nil
}

// Set changes a setting of the server for good, and waits until it is in effect. value must be spelled as Postgres shows it.
func (s *Server) Set(ctx context.Context, name, value string) error {
	conn, err := pgx.Connect(ctx, s.URL())
	if err != nil {
		return err
	}
	defer conn.Close(ctx)

	for _, statement := range []string{fmt.Sprintf("ALTER SYSTEM SET %s = '%s'", name, value), "SELECT pg_reload_conf()"} {
		if _, err := conn.Exec(ctx, statement); err != nil {
			return err
		}
	}
	err = testkit.Await(ctx, name+" to change", func(ctx context.Context) (done bool, current string, err error) {
		err = conn.QueryRow(ctx, "SELECT current_setting($1)", name).Scan(&current)
		return current == value, current, err
	})
	if err != nil {
		return err
	}

	// Commits learn about synchronous standbys from the checkpointer, which reloads its settings before a checkpoint.
	_, err = conn.Exec(ctx, "CHECKPOINT")
	return err
}

// Address returns the server's address as host:port.
func (s *Server) Address() string { return s.port.Address() }

// ClusterURL returns the URL of the maintenance database on whichever of the servers accepts writes.
func ClusterURL(servers ...*Server) string {
	var hosts []string
	for _, s := range servers {
		hosts = append(hosts, s.Address())
	}
	return "postgres://postgres@" + strings.Join(hosts, ",") + "/postgres?sslmode=disable&target_session_attrs=read-write"
}
