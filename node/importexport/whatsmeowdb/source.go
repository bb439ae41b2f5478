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

// Options are what a source may need besides its address.
type Options struct {
	// Keys is the second database of a gateway that keeps its ratchets apart, such as GOWA's DB_KEYS_URI. Empty: there is none.
	Keys string
	// Warn is called with what the operator should know, such as that a file looks like an old copy. It may be nil.
	Warn func(text string)
}

// source is the database of a gateway, or both its databases.
type source struct {
	// gateways are the main database and then that of the ratchets, if it has one.
	gateways []*gateway
	// ratchets are digests of the keys that were read, by account, for each of gateways.
	ratchets map[types.JID][][sha256.Size]byte
}

// Open opens a gateway's database: sqlite:FILE or postgres://… It fails if the gateway runs. Only Retire changes the database.
func Open(ctx context.Context, url string, o Options) (importexport.Source, error) {
	if o.Warn == nil {
		o.Warn = func(string) {}
	}
	s := &source{ratchets: make(map[types.JID][][sha256.Size]byte)}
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
		errs = append(errs, g.readable.Close())
	}
	return errors.Join(errs...)
}

// Accounts returns the accounts in the main database.
func (s *source) Accounts(ctx context.Context) (accounts []importexport.Account, err error) {
	for i, g := range s.gateways {
		err := g.reading(ctx, func(ctx context.Context) error {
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
	rows, err := g.readable.Query(ctx, "SELECT jid, push_name, business_name FROM whatsmeow_device")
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
		if f, ok := g.place.(file); ok {
			a.Changed = f.changed()
		}
		accounts = append(accounts, a)
	}
	return accounts, rows.Err()
}

// count adds the rows that a database has to each account.
func (g *gateway) count(ctx context.Context, accounts []importexport.Account) error {
	for _, t := range importexport.Tables {
		if t.Owner == "" {
			continue
		}
		rows, err := g.readable.Query(ctx, "SELECT "+t.Owner+", count(*) FROM whatsmeow_"+t.Name+" GROUP BY "+t.Owner)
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

// Read calls put with the account's rows. Where both databases have a row, that of the ratchets has the newer one.
func (s *source) Read(ctx context.Context, account types.JID, put func(importexport.Rows) error) error {
	return s.readingAll(ctx, s.gateways, func(ctx context.Context) error {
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
				err := readTable(ctx, g.readable, t, account.String(), seen, func(rows importexport.Rows) error {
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
				return fmt.Errorf("%s was never fully paired (it has no pre-keys): pair it again", account)
			}
		}
		s.ratchets[account] = nil
		for _, g := range s.gateways {
			digest, err := ratchets(ctx, g.readable, account.String())
			if err != nil {
				return fmt.Errorf("%s: %w", g.name, err)
			}
			s.ratchets[account] = append(s.ratchets[account], digest)
		}
		return nil
	})
}

// readingAll runs fn while all gateways are being read.
func (s *source) readingAll(ctx context.Context, gateways []*gateway, fn func(ctx context.Context) error) error {
	if len(gateways) == 0 {
		return fn(ctx)
	}
	return gateways[0].reading(ctx, func(ctx context.Context) error { return s.readingAll(ctx, gateways[1:], fn) })
}
