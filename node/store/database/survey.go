package database

import (
	"context"
	"errors"
	"sync"

	"github.com/jackc/pgx/v5"

	"session-manager/node/ownership"
)

// Host is the state of one of the hosts in a Postgres URL.
type Host struct {
	Name    string // host:port
	Err     error  // why the host couldn't be inspected; the other fields are then unknown
	Standby bool
	Lineage ownership.Lineage // zero for a standby
}

// IsPrimary reports whether the host responded and isn't a standby.
func (h Host) IsPrimary() bool { return h.Err == nil && !h.Standby }

// survey inspects all hosts of the URL concurrently, within HostTimeout. It opens its own connections, which don't wait for a standby.
func survey(ctx context.Context, cfg Config) []Host {
	pool, err := postgresConfig(cfg)
	if err != nil {
		return nil
	}
	extractSettings(pool.ConnConfig) // a pooler would reject them
	pool.ConnConfig.ValidateConnect = nil

	ctx, cancel := context.WithTimeout(ctx, HostTimeout)
	defer cancel()

	names := hostNames(&pool.ConnConfig.Config)
	hosts := make([]Host, len(names))
	var inspections sync.WaitGroup
	for i, name := range names {
		hosts[i].Name = name
		inspections.Go(func() { hosts[i].Err = hosts[i].inspect(ctx, cfg, pool.ConnConfig.Copy()) })
	}
	inspections.Wait()
	return hosts
}

// inspect connects to the host and fills in its state.
func (h *Host) inspect(ctx context.Context, cfg Config, c *pgx.ConnConfig) error {
	if err := cfg.setPassword(ctx, c); err != nil {
		return err
	}
	setHosts(&c.Config, h.Name)
	conn, err := pgx.ConnectConfig(ctx, c)
	if err != nil {
		return err
	}
	defer conn.Close(ctx)

	h.Lineage, err = readLineage(ctx, conn.PgConn())
	if errors.Is(err, ErrStandby) {
		h.Standby = true
		return nil
	}
	return err
}
