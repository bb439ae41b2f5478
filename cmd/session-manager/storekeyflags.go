package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"session-manager/cmd/session-manager/internal/app"
	"session-manager/node/store"
	"session-manager/node/store/seal"
)

// keyedStoreFlags are the storeFlags of a command that reads or writes secrets, and so needs the key file of an encrypted store.
type keyedStoreFlags struct {
	storeFlags
	StoreKeyFile string `type:"path"`
}

// withKeys reads the key file, if there is one. The result refuses to open an encrypted store without its master keys.
func (f *keyedStoreFlags) withKeys() (*storeFlags, error) {
	flags := f.storeFlags
	flags.needsSecrets = true
	if f.StoreKeyFile != "" {
		var err error
		if flags.masterKeys, err = readStoreKeys(f.StoreKeyFile, f.Data); err != nil {
			return nil, usageError{err}
		}
	}
	return &flags, nil
}

func (f *keyedStoreFlags) openWith(
	ctx context.Context, open func(*storeFlags, context.Context) (*store.Store, error),
) (*store.Store, error) {
	flags, err := f.withKeys()
	if err != nil {
		return nil, err
	}
	return open(flags, ctx)
}

// connect opens the store, creating it if necessary. A new store is encrypted if there is a key file.
func (f *keyedStoreFlags) connect(ctx context.Context) (*store.Store, error) {
	return f.openWith(ctx, (*storeFlags).connect)
}

// openInitialized opens a store that a node has already initialized.
func (f *keyedStoreFlags) openInitialized(ctx context.Context) (*store.Store, error) {
	return f.openWith(ctx, (*storeFlags).openInitialized)
}

func (c *serveCmd) loadStoreKeys(o *app.Options) (err error) {
	if o.StoreKeyFile = c.StoreKeyFile; c.StoreKeyFile != "" {
		o.StoreKeys, err = readStoreKeys(c.StoreKeyFile, c.Data)
	}
	return err
}

// readStoreKeys reads the file of --store-key-file, which must be outside the data directory.
func readStoreKeys(file, data string) (*seal.MasterKeys, error) {
	if isInside(file, data) {
		return nil, fmt.Errorf("--store-key-file: %s is inside the data directory %s; move it, so that a copy of that directory "+
			"doesn't contain both the database and its key", file, data)
	}
	keys, err := seal.ReadKeyFile(file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("--store-key-file: %s does not exist. An encrypted database needs the file that it was encrypted with; "+
			"for any other, create one with: session-manager store-key new --file %[1]s", file)
	}
	if err != nil {
		return nil, fmt.Errorf("--store-key-file: %w", err)
	}
	return keys, nil
}

// isInside reports whether path, or the target of a link at path, is below the existing directory dir.
func isInside(path, dir string) bool {
	dirInfo, err := os.Stat(dir)
	if err != nil {
		return false
	}
	path, err = filepath.Abs(path)
	if err != nil {
		return false
	}
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	for parent := filepath.Dir(path); parent != path; path, parent = parent, filepath.Dir(parent) {
		if info, err := os.Stat(parent); err == nil && os.SameFile(info, dirInfo) {
			return true
		}
	}
	return false
}
