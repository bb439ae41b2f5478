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
	Name     string // host:port
	Err      error  // why the host couldn't be inspected; the other fields are then unknown
	Standby  bool
	Detached bool // the host is a standby that receives no WAL

	// These are zero for a standby.
	Lineage     ownership.Lineage
	Started     string // when the server started
	Replication Replication
}

// IsPrimary reports whether the host responded and isn't a standby.
func (h Host) IsPrimary() bool { return h.Err == nil && !h.Standby }

// IsSamePrimary reports whether both hosts lead to the same primary, as two proxies in front of it do.
func (h Host) IsSamePrimary(other Host) bool {
	return h.IsPrimary() && h.Lineage == other.Lineage && h.Started == other.Started
}

// Survey returns the state of each host in the URL, even while commits hang. It returns nil on SQLite.
func (d *DB) Survey(ctx context.Context) []Host {
	if d.Kind != "postgres" {
		return nil
	}
	return survey(ctx, d.config)
}

// survey inspects all hosts of the URL concurrently, within HostTimeout. It opens its own connections, which don't wait for a standby.
func survey(ctx context.Context, cfg Config) []Host {
	pool, err := postgresConfig(cfg)
	if err != nil {
		return []Host{{Name: withoutPassword(cfg.URL), Err: err}} // a certificate file may have become unreadable
	}
	extractSettings(pool.ConnConfig) // a pooler would reject them
	pool.ConnConfig.ValidateConnect = nil
	pool.ConnConfig.DefaultQueryExecMode = pgx.QueryExecModeExec // prepares nothing, because a pooler's mode may still be unknown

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
		h.Detached, err = isDetached(ctx, conn)
		return err
	}
	if err != nil {
		return err
	}

	if h.Started, err = readUnlessHidden(ctx, conn.PgConn(), "extract(epoch FROM pg_postmaster_start_time())"); err != nil {
		return err
	}
	h.Replication, err = readReplication(ctx, conn)
	return err
}
