package whatsmeowdb

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.mau.fi/util/dbutil"
	"go.mau.fi/whatsmeow/store/sqlstore/upgrades"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/importexport"
)

// minSchemaVersion is the oldest schema that accounts can be exported to. Older programs don't support LIDs, which
// WhatsApp requires.
const minSchemaVersion = 8

// destination is the database of a gateway that receives accounts. It is open only during each operation, because the
// check for other processes opens and closes the file, which on Linux drops SQLite's locks on it.
type destination struct {
	location
	name string
}

// OpenDestination returns the gateway database at url, sqlite:FILE or postgres://…, as an export destination. It fails
// if the gateway is running. An existing schema is left unchanged, because the gateway upgrades it at startup.
func OpenDestination(ctx context.Context, url string) (importexport.Destination, error) {
	d := &destination{}
	switch scheme, path, _ := strings.Cut(url, ":"); scheme {
	case "sqlite":
		path = strings.TrimPrefix(path, "//")
		if IsNewFile(path) {
			return &newFile{destination{location: file(path), name: path}}, nil
		}

		f, err := findFile(path)
		if err != nil {
			return nil, err
		}
		d.location, d.name = f, string(f)
	case "postgres", "postgresql":
		s, err := findServer(url)
		if err != nil {
			return nil, err
		}
		d.location, d.name = s, s.name
	default:
		return nil, errScheme(scheme)
	}
	if err := d.withTx(ctx, func(context.Context, tables) error { return nil }); err != nil {
		return nil, err
	}
	return d, nil
}

// Close does nothing.
func (d *destination) Close() error { return nil }

// withTx opens the database and runs fn in a transaction.
func (d *destination) withTx(ctx context.Context, fn func(ctx context.Context, t tables) error) error {
	if err := d.checkIdle(ctx); err != nil {
		return err
	}
	db, err := d.openLive(ctx)
	if err != nil {
		return fmt.Errorf("%s: %w", d.name, err)
	}
	err = db.DoTxn(ctx, nil, func(ctx context.Context) error {
		if err := relaxTimeouts(ctx, db); err != nil {
			return err
		}
		columns, err := d.checkSchema(ctx, db)
		if err != nil {
			return err
		}
		return fn(ctx, tables{db, columns})
	})
	if err = errors.Join(err, db.Close()); isNotDatabase(err) {
		return d.errNoSchema()
	}
	return err
}

func (d *destination) errNoSchema() error {
	return fmt.Errorf("%w. If this is the right database, start the gateway once to create its tables, then stop it", errNotWhatsmeow(d.name))
}

// checkSchema returns the columns of the existing tables, or an error if accounts can't be stored in them.
func (d *destination) checkSchema(ctx context.Context, db *dbutil.Database) (map[string][]string, error) {
	columns, err := columnsOf(ctx, db)
	if err == nil && columns["device"] == nil {
		return nil, d.errNoSchema()
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", d.name, err)
	}
	version, compatible, err := versionOf(ctx, db, slices.Contains(columns["version"], "compat"))
	switch {
	case err != nil:
		return nil, fmt.Errorf("%s: %w", d.name, err)
	case compatible > len(upgrades.Table):
		return nil, errSchemaTooNew(d.name, version, compatible)
	case version < minSchemaVersion:
		return nil, fmt.Errorf("%s has schema version %d, but %d is required; start a newer release of the gateway once, then stop it",
			d.name, version, minSchemaVersion)
	}
	return columns, nil
}

// Has reports whether the database has the account.
func (d *destination) Has(ctx context.Context, account types.JID) (exists bool, err error) {
	err = d.withTx(ctx, func(ctx context.Context, t tables) error {
		exists, err = t.has(ctx, account)
		return err
	})
	return exists, err
}

// Put stores an account.
func (d *destination) Put(ctx context.Context, account types.JID, read func(put func(importexport.Rows) error) error) error {
	return d.withTx(ctx, func(ctx context.Context, t tables) error {
		if exists, err := t.has(ctx, account); err != nil {
			return err
		} else if exists {
			return fmt.Errorf("%s is already in %s; delete it there first", account, d.name)
		}
		if t.columns["privacy_tokens"] != nil { // a deleted device leaves its tokens behind
			if _, err := t.db.Exec(ctx, "DELETE FROM whatsmeow_privacy_tokens WHERE our_jid = $1", account.String()); err != nil {
				return err
			}
		}
		return read(func(rows importexport.Rows) error {
			if err := t.insert(ctx, rows); err != nil {
				return fmt.Errorf("%s: %s: %w", d.name, rows.Table, err)
			}
			return nil
		})
	})
}
