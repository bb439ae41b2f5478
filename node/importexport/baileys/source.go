package baileys

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/importexport"
)

// source is a directory that holds one account, or one account in each subdirectory.
type source struct{ folders []*folder }

// Open finds the accounts in dir, which is the directory of one account or the parent of several. It fails if none is
// usable.
//
// Read still works after Retire. There is no way to tell whether the other gateway is running, so an import should
// retire an account before reading it.
func Open(_ context.Context, dir string) (importexport.Source, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	paths := []string{dir}
	for _, entry := range entries {
		if !entry.Type().IsRegular() {
			paths = append(paths, filepath.Join(dir, entry.Name()))
		}
	}
	s := new(source)
	var reasons []error
	for _, path := range paths {
		if f := openFolder(path); f != nil {
			s.folders = append(s.folders, f)
			reasons = append(reasons, f.err)
		}
	}
	if len(s.folders) == 0 {
		return nil, fmt.Errorf("%s is not a Baileys multi-file auth state: there is no %s in it or in its subdirectories", dir, credsFile)
	}
	if !slices.ContainsFunc(s.folders, func(f *folder) bool { return f.creds != nil }) {
		return nil, errors.Join(reasons...)
	}
	return s, nil
}

// Accounts returns the accounts, sorted by JID.
func (s *source) Accounts(ctx context.Context) ([]importexport.Account, error) {
	var out []importexport.Account
	for _, f := range s.folders {
		if f.err != nil {
			out = append(out, importexport.Account{Notes: []string{f.err.Error()}})
			continue
		}
		account, err := f.convert(ctx, func(importexport.Rows) error { return nil })
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		if err != nil {
			out = append(out, importexport.Account{Notes: []string{err.Error()}})
			continue
		}
		account.Retired = f.isRetired
		if _, err := s.find(account.JID); err != nil {
			account.Notes = append(account.Notes, err.Error())
			if slices.ContainsFunc(out, func(a importexport.Account) bool { return a.JID == account.JID }) {
				continue // list a duplicate only once
			}
		}
		out = append(out, account)
	}
	slices.SortStableFunc(out, func(a, b importexport.Account) int { return cmp.Compare(a.JID.String(), b.JID.String()) })
	return out, nil
}

// find returns the directory of an account.
func (s *source) find(account types.JID) (found *folder, err error) {
	for _, f := range s.folders {
		switch {
		case f.creds == nil || f.creds.jid != account:
		case found != nil:
			return nil, fmt.Errorf("%s and %s both contain %s; move the older copy away", found.path, f.path, account)
		default:
			found = f
		}
	}
	if found == nil {
		return nil, fmt.Errorf("%s was not found", account)
	}
	return found, nil
}

// Read calls put with the account's rows. It skips damaged files, which Accounts reports.
func (s *source) Read(ctx context.Context, account types.JID, put func(importexport.Rows) error) error {
	f, err := s.find(account)
	if err != nil {
		return err
	}
	_, err = f.convert(ctx, put)
	return err
}

// Retire renames the account's creds.json to creds.json.moved. Renaming it back undoes that, as long as the account has not logged in
// elsewhere.
func (s *source) Retire(_ context.Context, account types.JID) error {
	f, err := s.find(account)
	if err != nil {
		return err
	}
	return f.retire()
}

// Close does nothing: no file stays open.
func (s *source) Close() error { return nil }
