package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"session-manager/node/store"
	"session-manager/node/store/database"
	"session-manager/node/store/seal"
)

// storeFlags locate the credential store for commands that don't need a running node.
type storeFlags struct {
	Store             string
	StorePasswordFile string `type:"path"`
	Data              string `default:"./data"`

	masterKeys   *seal.MasterKeys // set by keyedStoreFlags
	needsSecrets bool
	dryRun       bool
}

// url returns the store's URL, which defaults to a SQLite file in the data directory.
func (f *storeFlags) url() string {
	return cmp.Or(f.Store, "sqlite:"+filepath.Join(f.Data, "store.db"))
}

// sqliteFile returns the store's path, if the store is a SQLite file.
func (f *storeFlags) sqliteFile() (path string, ok bool) {
	path, ok = strings.CutPrefix(f.url(), "sqlite:")
	return strings.TrimPrefix(path, "//"), ok
}

// openInitialized opens a store that a node has already initialized. It leaves any other as it is, so that a backup can be restored there.
func (f *storeFlags) openInitialized(ctx context.Context) (*store.Store, error) {
	cfg, err := f.initializedConfig()
	if err != nil {
		return nil, err
	}
	st, err := store.Open(ctx, cfg)
	return st, explainOpen(err)
}

// inspect is like openInitialized, but leaves the schema as it is.
func (f *storeFlags) inspect(ctx context.Context) (*database.Client, error) {
	cfg, err := f.initializedConfig()
	if err != nil {
		return nil, err
	}
	db, err := store.Inspect(ctx, cfg)
	return db, explainOpen(err)
}

// connect opens the store, creating it if necessary.
func (f *storeFlags) connect(ctx context.Context) (*store.Store, error) {
	st, err := store.Open(ctx, f.config())
	return st, explainOpen(err)
}

func (f *storeFlags) config() store.Config {
	return store.Config{
		URL: f.url(), PasswordFile: f.StorePasswordFile, MasterKeys: f.masterKeys, NeedsSecrets: f.needsSecrets,
		Process: seal.CommandProcess, Log: database.CommandLogger, DryRun: f.dryRun,
	}
}

func (f *storeFlags) initializedConfig() (store.Config, error) {
	if file, ok := f.sqliteFile(); ok {
		if _, err := os.Stat(file); err != nil {
			return store.Config{}, usageError{fmt.Errorf("database not found: %w. Pass the same --store or --data as the nodes", err)}
		}
	}

	cfg := f.config()
	cfg.MustBeUsed = true
	return cfg, nil
}

// explainOpen turns the errors that the operator's flags cause into usage errors.
func explainOpen(err error) error {
	if errors.Is(err, database.ErrNeverUsed) {
		return usageError{fmt.Errorf("%w. Nothing was changed. Pass the same --store or --data as the nodes. "+
			"If you are restoring a backup, do that first", err)}
	}
	if seal.IsKeyFileError(err) {
		return usageError{err}
	}
	return err
}
