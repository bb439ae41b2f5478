package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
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
	mustBeUsed   bool // set by openInitialized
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
	if file, ok := f.sqliteFile(); ok {
		if _, err := os.Stat(file); err != nil {
			return nil, usageError{fmt.Errorf("database not found: %w. Pass the same --store or --data as the nodes", err)}
		}
	}
	flags := *f
	flags.mustBeUsed = true
	return flags.connect(ctx)
}

// connect opens the store, creating it if necessary.
func (f *storeFlags) connect(ctx context.Context) (*store.Store, error) {
	st, err := store.Open(ctx, store.Config{URL: f.url(), PasswordFile: f.StorePasswordFile, MasterKeys: f.masterKeys,
		NeedsSecrets: f.needsSecrets, MustBeUsed: f.mustBeUsed, Process: seal.CommandProcess, Log: slog.New(slog.DiscardHandler)})
	if errors.Is(err, database.ErrNeverUsed) {
		return nil, usageError{fmt.Errorf("%w. Nothing was changed. Pass the same --store or --data as the nodes. "+
			"If you are restoring a backup, do that first", err)}
	}
	if seal.IsKeyFileError(err) {
		return nil, usageError{err}
	}
	return st, err
}
