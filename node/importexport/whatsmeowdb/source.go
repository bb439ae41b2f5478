package whatsmeowdb

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/importexport"
)

// Options holds the optional settings of a source.
type Options struct {
	// Keys is the URL of a second database in which the gateway keeps its ratchets, such as GOWA's DB_KEYS_URI. It may
	// be empty.
	Keys string
	// Warn is called with warnings for the operator, such as that a file looks like an old copy. It may be nil.
	Warn func(text string)
}

// source reads accounts from the one or two databases of a gateway.
type source struct {
	// gateways holds the main database, followed by the keys database if there is one.
	gateways []*gateway
	// digests holds, by account, the digest of the ratchets that were read from each of gateways.
	digests map[types.JID][][sha256.Size]byte
}

// Open opens a gateway's database: sqlite:FILE or postgres://… It fails if the gateway is running. Only Retire changes
// the database.
func Open(ctx context.Context, url string, o Options) (importexport.Source, error) {
	if o.Warn == nil {
		o.Warn = func(string) {}
	}
	s := &source{digests: make(map[types.JID][][sha256.Size]byte)}
	for _, at := range []string{url, o.Keys} {
		if at == "" && len(s.gateways) > 0 {
			break
		}
		g, err := openGateway(ctx, at, o.Warn)
		if err != nil {
			return nil, errors.Join(err, s.Close())
		}
		s.gateways = append(s.gateways, g)
	}
	return s, nil
}

// Close closes the databases.
func (s *source) Close() error {
	var errs []error
	for _, g := range s.gateways {
		errs = append(errs, g.reader.Close())
	}
	return errors.Join(errs...)
}

// Accounts returns the accounts in the main database.
func (s *source) Accounts(ctx context.Context) (accounts []importexport.Account, err error) {
	for i, g := range s.gateways {
		err := g.withReadTx(ctx, func(ctx context.Context) error {
			if i == 0 {
				if accounts, err = g.accounts(ctx); err != nil {
					return err
				}
			}
			if err := g.count(ctx, accounts); err != nil {
				return err
			}
			return g.findUnknown(ctx, accounts)
		})
		if err != nil {
			return nil, fmt.Errorf("%s: %w", g.name, err)
		}
	}
	slices.SortFunc(accounts, func(a, b importexport.Account) int { return cmp.Compare(a.JID.String(), b.JID.String()) })
	return accounts, nil
}

func (g *gateway) accounts(ctx context.Context) (accounts []importexport.Account, err error) {
	rows, err := g.reader.Query(ctx, "SELECT jid, push_name, business_name FROM whatsmeow_device")
	if err != nil {
		return nil, err
	}
	defer rows.Close()
	for rows.Next() {
		var a importexport.Account
		var business string
		if err := rows.Scan(&a.JID, &a.Name, &business); err != nil {
			return nil, err
		}
		a.Name = cmp.Or(a.Name, business)
		if f, ok := g.location.(file); ok {
			a.Changed = f.modTime()
		}
		accounts = append(accounts, a)
	}
	return accounts, rows.Err()
}

// count adds the number of rows in this database to each account.
func (g *gateway) count(ctx context.Context, accounts []importexport.Account) error {
	for _, t := range importexport.Tables {
		if t.Owner == "" {
			continue
		}
		rows, err := g.reader.Query(ctx, "SELECT "+t.Owner+", count(*) FROM whatsmeow_"+t.Name+" GROUP BY "+t.Owner)
		if err != nil {
			return err
		}
		defer rows.Close()
		for rows.Next() {
			var jid types.JID
			var count int
			if err := rows.Scan(&jid, &count); err != nil {
				return err
			}
			i := slices.IndexFunc(accounts, func(a importexport.Account) bool { return a.JID == jid })
			if i < 0 {
				continue
			}
			accounts[i].Rows += count
			if t.Name == "pre_keys" {
				accounts[i].PreKeys += count
			}
		}
		if err := rows.Err(); err != nil {
			return err
		}
	}
	return nil
}

// Read calls put with the account's rows. If both databases have a row, the one in the keys database is newer.
func (s *source) Read(ctx context.Context, account types.JID, put func(importexport.Rows) error) error {
	return s.withReadTxs(ctx, s.gateways, func(ctx context.Context) error {
		for _, t := range importexport.Tables {
			var seen map[string]bool
			if len(s.gateways) > 1 {
				seen = make(map[string]bool)
			}
			found := false
			for i, g := range slices.Backward(s.gateways) {
				if i > 0 && (t.Name == "device" || t.Owner == "") {
					continue
				}
				err := readTable(ctx, g.reader, t, account.String(), seen, func(rows importexport.Rows) error {
					found = true
					return put(rows)
				})
				if err != nil {
					return fmt.Errorf("%s: %s: %w", g.name, t.Name, err)
				}
			}
			if !found && t.Name == "device" {
				return fmt.Errorf("%s is not in %s", account, s.gateways[0].name)
			}
			if !found && t.Name == "pre_keys" {
				return fmt.Errorf("%s was never fully linked (it has no pre-keys); link it again", account)
			}
		}
		s.digests[account] = nil
		for _, g := range s.gateways {
			digest, err := ratchetDigest(ctx, g.reader, account.String())
			if err != nil {
				return fmt.Errorf("%s: %w", g.name, err)
			}
			s.digests[account] = append(s.digests[account], digest)
		}
		return nil
	})
}

// withReadTxs runs fn inside a read transaction on each of gateways.
func (s *source) withReadTxs(ctx context.Context, gateways []*gateway, fn func(ctx context.Context) error) error {
	if len(gateways) == 0 {
		return fn(ctx)
	}
	return gateways[0].withReadTx(ctx, func(ctx context.Context) error { return s.withReadTxs(ctx, gateways[1:], fn) })
}
