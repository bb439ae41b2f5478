package store

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"

	"session-manager/node/account"
	"session-manager/node/store/database"
	"session-manager/node/store/migrations"
	"session-manager/node/store/seal"
)

// Inspect connects to a database without creating or migrating it, so the schema may be that of any release. Its errors are those of Open.
func Inspect(ctx context.Context, cfg Config) (*database.Client, error) {
	if file, ok := strings.CutPrefix(cfg.URL, "sqlite:"); ok {
		if _, err := os.Stat(strings.TrimPrefix(file, "//")); err != nil {
			return nil, err
		}
	}
	return connect(ctx, cfg)
}

// connect connects to the database, and makes the checks that must pass before anything is changed.
func connect(ctx context.Context, cfg Config) (*database.Client, error) {
	pool, err := database.Open(ctx, database.Config{
		URL: cfg.URL, PasswordFile: cfg.PasswordFile, Process: cfg.Process, MaxConns: cfg.MaxConns,
	})
	if err != nil {
		return nil, err
	}
	db, err := database.NewClient(pool, cfg.Process, cfg.Log)
	if err != nil {
		_ = pool.Close()
		return nil, fmt.Errorf("store %s: %w", pool.Address, err)
	}
	db.OnRejected = cfg.OnRejected
	db.Results = cfg.Results

	err = pool.CheckVersion(ctx)
	if err == nil {
		err = migrations.CheckDatabase(ctx, db)
	}
	if err == nil && cfg.MustBeUsed {
		err = pool.CheckUsed(ctx)
	}
	if err == nil {
		err = checkKeys(ctx, db, cfg)
	}
	if err != nil {
		return nil, abandon(db, err)
	}
	return db, nil
}

func checkKeys(ctx context.Context, db *database.Client, cfg Config) error {
	if !cfg.NeedsSecrets && cfg.MasterKeys == nil {
		return nil
	}
	return seal.Check(ctx, db, cfg.MasterKeys)
}

// abandon closes a database that couldn't be opened, and returns an error that says whether a retry can help.
func abandon(db *database.Client, err error) error {
	_ = db.Close()

	switch {
	case seal.IsKeyFileError(err), errors.Is(err, database.ErrNeverUsed), errors.Is(err, migrations.ErrOldNodes),
		errors.Is(err, migrations.ErrDryRun):
		return err
	case database.IsUnusable(err), errors.Is(err, migrations.ErrProgramTooOld):
		return fmt.Errorf("%w: store %s: %w", database.ErrMisconfigured, db.Pool.Address, database.Explain(err))
	case database.IsCode(err, "55P03"): // lock_not_available
		err = fmt.Errorf("%w: another client, such as pg_dump, is using a table that must be migrated; let it finish", err)
	}
	return fmt.Errorf("%w: store %s: %w", account.ErrStoreUnavailable, db.Pool.Address, database.Explain(err))
}
