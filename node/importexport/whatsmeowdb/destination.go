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

// leastSchema is the oldest schema that accounts are exported to. Older programs don't know LIDs, which WhatsApp needs.
const leastSchema = 8

// destination is the database of a gateway that gets accounts. It is open only while it is used: looking for other processes closes the
// file once more, and with that Linux drops the locks that SQLite has on it.
type destination struct {
	place
	name string
}

// OpenDestination finds a gateway's database to store accounts: sqlite:FILE or postgres://… It fails if the gateway runs. The
// tables stay as they are: the gateway's own program has made them, and upgrades them when it starts.
func OpenDestination(ctx context.Context, url string) (importexport.Destination, error) {
	d := &destination{}
	switch scheme, path, _ := strings.Cut(url, ":"); scheme {
	case "sqlite":
		f, err := findFile(strings.TrimPrefix(path, "//"))
		if err != nil {
			return nil, err
		}
		d.place, d.name = f, string(f)
	case "postgres", "postgresql":
		s, err := findServer(url)
		if err != nil {
			return nil, err
		}
		d.place, d.name = s, s.name
	default:
		return nil, errScheme(scheme)
	}
	if err := d.using(ctx, func(context.Context, tables) error { return nil }); err != nil {
		return nil, err
	}
	return d, nil
}

// Close does nothing.
func (d *destination) Close() error { return nil }

// using runs fn in a transaction.
func (d *destination) using(ctx context.Context, fn func(ctx context.Context, t tables) error) error {
	if err := d.idle(ctx); err != nil {
		return err
	}
	db, err := d.live(ctx)
	if err != nil {
		return fmt.Errorf("%s: %w", d.name, err)
	}
	err = db.DoTxn(ctx, nil, func(ctx context.Context) error {
		if err := patient(ctx, db); err != nil {
			return err
		}
		columns, err := d.usable(ctx, db)
		if err != nil {
			return err
		}
		return fn(ctx, tables{db, columns})
	})
	if err = errors.Join(err, db.Close()); isForeign(err) {
		return d.unknown()
	}
	return err
}

func (d *destination) unknown() error {
	return fmt.Errorf("%w. If it is the right one, start the gateway once, so that it makes its tables, and stop it", errForeign(d.name))
}

// usable returns the columns of the tables that are there, if accounts can be stored in them.
func (d *destination) usable(ctx context.Context, db *dbutil.Database) (map[string][]string, error) {
	columns, err := columnsOf(ctx, db)
	if err == nil && columns["device"] == nil {
		return nil, d.unknown()
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", d.name, err)
	}
	version, compatible, err := versionOf(ctx, db, slices.Contains(columns["version"], "compat"))
	switch {
	case err != nil:
		return nil, fmt.Errorf("%s: %w", d.name, err)
	case compatible > len(upgrades.Table):
		return nil, errNew(d.name, version, compatible)
	case version < leastSchema:
		return nil, fmt.Errorf("%s has schema version %d, and accounts need %d: start a newer release of the gateway once, and stop it",
			d.name, version, leastSchema)
	}
	return columns, nil
}

// Has reports whether the account is there.
func (d *destination) Has(ctx context.Context, account types.JID) (there bool, err error) {
	err = d.using(ctx, func(ctx context.Context, t tables) error {
		there, err = t.has(ctx, account)
		return err
	})
	return there, err
}

// Put stores an account.
func (d *destination) Put(ctx context.Context, account types.JID, read func(put func(importexport.Rows) error) error) error {
	return d.using(ctx, func(ctx context.Context, t tables) error {
		if there, err := t.has(ctx, account); err != nil {
			return err
		} else if there {
			return fmt.Errorf("%s is in %s already: delete it there first", account, d.name)
		}
		if t.columns["privacy_tokens"] != nil { // those of a device that was deleted stay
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
