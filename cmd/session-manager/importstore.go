package main

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"session-manager/node/store"
)

// openTarget opens the store that accounts are imported into, and returns a function that closes it. On a new installation no node has
// created the store yet. An import then creates it, and a dry run uses an empty temporary store so that it leaves nothing behind.
func (c *importCmd) openTarget(ctx context.Context, note func(string)) (st *store.Store, closeStore func(), err error) {
	flags := c.keyedStoreFlags
	flags.dryRun = !c.Yes

	var temporary string
	if file, ok := flags.sqliteFile(); ok && !c.Yes {
		if _, err := os.Stat(file); errors.Is(err, fs.ErrNotExist) {
			if temporary, err = os.MkdirTemp("", "session-manager-import-"); err != nil {
				return nil, nil, err
			}
			flags.Store = "sqlite:" + filepath.Join(temporary, "store.db")
		}
	}
	if st, err = flags.connect(ctx); err != nil {
		return nil, nil, errors.Join(err, os.RemoveAll(temporary))
	}
	closeStore = func() {
		_ = st.Close()
		_ = os.RemoveAll(temporary)
	}
	bootstrap, err := st.Identity.ReadIdentity(ctx)
	if err != nil {
		closeStore()
		return nil, nil, err
	}
	if bootstrap.Identity.UUID == "" {
		note("no node has used this database yet. Imported accounts start when a node runs with the same --store or --data")
	}
	return st, closeStore, nil
}
