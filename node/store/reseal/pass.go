package reseal

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/seal"
)

const (
	// stepTimeout is how long one step of a pass is retried while the database is busy or unreachable.
	stepTimeout = 30 * time.Second
	retryDelay  = 100 * time.Millisecond
	// maxPause is the longest interval at which SQLite polls for a lock.
	maxPause = 100 * time.Millisecond
)

// pass reads all tables once, and converts the rows that have the former form.
type pass struct {
	*Converter
	seals   bool // the target form is the sealed one
	stage   Stage
	devices deviceAccounts

	found     int64                       // rows that had the former form
	converted int64                       // those of them that no one else has changed first
	damaged   map[ownership.Cliente]error // an error for each account that has a value that can't be converted
}

func (p *pass) run(ctx context.Context, tables []*table) error {
	if err := deleteLoggedOutDevices(ctx, p.DB); err != nil {
		return fmt.Errorf("delete the data of devices that were logged out: %w", err)
	}
	err := p.retry(ctx, func(ctx context.Context) (err error) {
		p.devices, err = readDeviceAccounts(ctx, p.DB)
		return err
	})
	if err != nil {
		return err
	}
	for _, t := range tables {
		if err := p.convertTable(ctx, t); err != nil {
			return fmt.Errorf("table %s: %w", t.Name, err)
		}
	}
	return nil
}

func (p *pass) convertTable(ctx context.Context, t *table) error {
	before, progress := p.converted, Progress{Stage: p.stage, Table: t.Name}
	for after := []any(nil); !progress.IsTableDone; p.report(progress) {
		var page []row
		err := p.retry(ctx, func(ctx context.Context) (err error) {
			page, err = t.readPage(ctx, p.DB, after)
			return err
		})
		if err != nil {
			return err
		}
		if progress.IsTableDone = len(page) == 0; progress.IsTableDone {
			continue
		}
		after = page[len(page)-1].key
		if err := p.convertPage(ctx, t, page); err != nil {
			return err
		}
		progress.Read, progress.Converted = progress.Read+int64(len(page)), p.converted-before
	}
	return nil
}

// convertPage converts rows in one transaction for each account, so that the account's key is locked only briefly.
func (p *pass) convertPage(ctx context.Context, t *table, page []row) error {
	rows := slices.DeleteFunc(slices.Clone(page), func(r row) bool { return t.format.isDone(p.Keyring, p.seals, r.stored()) })
	for len(rows) > 0 {
		n := 1
		for n < len(rows) && rows[n].owner == rows[0].owner {
			n++
		}
		start := time.Now()
		if err := p.retry(ctx, func(ctx context.Context) error { return p.convertRows(ctx, t, rows[:n]) }); err != nil {
			return err
		}
		if p.DB.Kind() == "sqlite" { // a node polls for the write lock, and would rarely find it free without this pause
			time.Sleep(min(time.Since(start), maxPause))
		}
		rows = rows[n:]
	}
	return nil
}

// errUnchanged rolls back a transaction that has converted nothing, so that it doesn't leave a key for an account that was just deleted.
var errUnchanged = errors.New("no row was converted")

// convertRows converts rows of one account or device in a transaction.
func (p *pass) convertRows(ctx context.Context, t *table, rows []row) error {
	var found, converted int64
	err := p.DB.DoTxn(ctx, nil, func(ctx context.Context) error {
		if p.DB.Kind() == "postgres" {
			// Owners lock rows in another order. Giving up long before Postgres looks for a deadlock lets the owner always win.
			if _, err := p.DB.Exec(ctx, "SET LOCAL lock_timeout = '100ms'"); err != nil {
				return err
			}
		}
		c, err := p.accountOf(ctx, t, rows[0])
		if err != nil {
			return err
		}
		w, err := p.Keyring.Sealer(c).Begin(ctx)
		if err != nil {
			return err
		}
		defer w.End()
		if w.Seals() != p.seals {
			return errModeChanged
		}
		for _, r := range rows {
			values, changed, err := t.format.convert(ctx, w, r.stored())
			switch {
			case errors.Is(err, seal.ErrCorrupt):
				if t.Device == "" || c != noAccount { // no one will ever read the rows of a device without an account
					p.damaged[c] = err
				}
			case err != nil:
				return err
			case changed:
				found++
				if swapped, err := t.swap(ctx, p.DB, r, values); err != nil {
					return err
				} else if swapped {
					converted++
				}
			}
		}
		if converted == 0 {
			return errUnchanged
		}
		return nil
	})
	if err != nil && !errors.Is(err, errUnchanged) {
		return err
	}
	p.found, p.converted = p.found+found, p.converted+converted
	return nil
}

func (p *pass) accountOf(ctx context.Context, t *table, r row) (ownership.Cliente, error) {
	if c, ok := r.owner.(int64); ok && t.Account != "" {
		return ownership.Cliente(c), nil
	}
	return p.devices.find(ctx, p.DB, string(bytesOf(r.owner)))
}

// retry runs step until it succeeds, fails for good, or stepTimeout has passed. It translates database errors.
func (p *pass) retry(ctx context.Context, step func(context.Context) error) error {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	for {
		err := step(ctx)
		if err == nil || errors.Is(err, seal.ErrModeConflict) {
			return err
		}
		if class := database.Classify(err); class != database.Unavailable && class != database.Conflict {
			return p.DB.WrapError(err)
		}
		select {
		case <-ctx.Done():
			return p.DB.WrapError(err)
		case <-time.After(retryDelay):
		}
	}
}
