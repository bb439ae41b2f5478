package postgres

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"github.com/jackc/pgx/v5"
)

// FailOver kills the server and promotes a standby at the same address. As in a failover to a synchronous standby, no
// committed data is lost and the timeline advances. The standby uses the server's own data directory, which saves a
// copy.
func (s *Server) FailOver(ctx context.Context) error {
	s.Kill()
	if err := s.Standby(ctx); err != nil {
		return err
	}
	return s.Promote(ctx)
}

// Standby starts a stopped server as a read-only standby that has no primary.
func (s *Server) Standby(ctx context.Context) error {
	signal := filepath.Join(s.data(), "standby.signal")
	if err := os.WriteFile(signal, nil, 0o600); err != nil {
		return err
	}
	if s.credential != nil {
		if err := os.Chown(signal, int(s.credential.Uid), int(s.credential.Gid)); err != nil {
			return err
		}
	}
	return s.Run(ctx)
}

// Promote turns a standby into the primary, and returns when it accepts writes.
func (s *Server) Promote(ctx context.Context) error {
	conn, err := pgx.Connect(ctx, s.URL())
	if err != nil {
		return err
	}
	defer conn.Close(context.WithoutCancel(ctx))
	var done bool
	if err := conn.QueryRow(ctx, "SELECT pg_promote(true, 30)").Scan(&done); err != nil {
		return fmt.Errorf("promote: %w", err)
	}
	if !done {
		return errors.New("promote: not done within 30 s")
	}
	return nil
}
