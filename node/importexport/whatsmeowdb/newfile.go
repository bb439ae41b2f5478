package whatsmeowdb

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/importexport"
)

// newFile is a destination that is created together with its first account, so that a rejected export leaves no file behind.
type newFile struct{ destination }

// IsNewFile reports whether an export to path would create the database. An empty file counts, because an interrupted export can leave one.
func IsNewFile(path string) bool {
	info, err := os.Stat(path)
	if errors.Is(err, fs.ErrNotExist) {
		_, err = os.Stat(filepath.Dir(path))
		return err == nil
	}
	return err == nil && info.Mode().IsRegular() && info.Size() == 0
}

// Has reports whether the database exists and has the account.
func (n *newFile) Has(ctx context.Context, account types.JID) (bool, error) {
	if IsNewFile(n.name) {
		return false, nil
	}
	return n.destination.Has(ctx, account)
}

// Put stores an account, and first creates the database if necessary.
func (n *newFile) Put(ctx context.Context, account types.JID, read func(put func(importexport.Rows) error) error) error {
	if IsNewFile(n.name) {
		if err := n.create(ctx); err != nil {
			return err
		}
	}
	return n.destination.Put(ctx, account, read)
}

// create writes whatsmeow's tables in one transaction. Only the file's owner may read it, because the keys will be unencrypted.
func (n *newFile) create(ctx context.Context) error {
	f, err := os.OpenFile(n.name, os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	if err := errors.Join(f.Chmod(0o600), f.Close()); err != nil {
		return err
	}

	db, err := n.openLive(ctx)
	if err != nil {
		return err
	}
	return errors.Join(db.DoTxn(ctx, nil, db.Upgrade), db.Close())
}
