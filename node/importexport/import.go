package importexport

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/ownership"
)

// ImportStore is the part of the credential store that imports use.
type ImportStore interface {
	// FindMove returns the move of an account, given its phone number or its full JID. Among several devices it prefers
	// one that is being moved, and then one that is here.
	FindMove(ctx context.Context, name string) (Move, Stage, error)
	// CheckImport returns the stage of an import, or the reason why it is rejected. It changes nothing.
	CheckImport(ctx context.Context, m Move) (Stage, error)
	// BeginImport prepares the account, and deletes what an earlier attempt has stored.
	BeginImport(ctx context.Context, m Move) error
	PutRows(ctx context.Context, m Move, rows Rows) error
	// EndImport records that all rows are stored.
	EndImport(ctx context.Context, m Move) error
	// StartImported allows the account to run. shared is how long the other gateway may still use the keys; -1 means
	// indefinitely.
	StartImported(ctx context.Context, m Move, shared time.Duration) error
}

// Import moves accounts from another gateway to our store.
type Import struct {
	Source Source
	Store  ImportStore
	Place  string // location of the source, without a password
	Run    string // identifies this command
	// RetireFirst retires an account at the source before it is copied. It is for gateways where there is no way to
	// tell whether they are running: a running one can't advance the ratchets after its next restart.
	RetireFirst bool
	// KeepSource leaves the account in the source, which may be read-only.
	KeepSource bool
}

// sharedKeysWindow is how long a gateway that was running undetected may keep using an imported account.
const sharedKeysWindow = 15 * time.Minute

// Plan describes the import of one account. Find returns it, and Execute runs it.
type Plan struct {
	Move
	Account Account // as listed by the source; only the JID is set if the source no longer has it
	Stage   Stage   // how far an earlier command got
	Gone    bool    // the source no longer has the account
}

// Done reports whether an earlier command has moved the account.
func (p Plan) Done() bool { return p.Gone && p.Stage != Stored }

// Find looks up name, a phone number or a full JID, among the source's accounts, and checks that it can be imported as
// account c.
func (i *Import) Find(ctx context.Context, accounts []Account, name string, c ownership.Cliente) (p Plan, err error) {
	var found []string
	for _, one := range accounts {
		if one.JID.String() == name || one.JID.User == name {
			p.Account, found = one, append(found, one.JID.String())
		}
	}
	if len(found) > 1 {
		return p, Rejectf("%s has several devices; specify one of them: %s", name, strings.Join(found, " or "))
	}
	earlier, stage, err := i.Store.FindMove(ctx, name)
	if err != nil {
		return p, err
	}
	if p.Gone = len(found) == 0; p.Gone {
		if p.Account.JID = earlier.JID; stage == None || earlier.Place != i.Place || stage == Copying || stage == Exporting || stage == Exported {
			return p, i.unknown(name)
		}
	}
	p.Move = Move{Cliente: c, JID: p.Account.JID, Place: i.Place, Run: i.Run}
	if p.Stage, err = i.Store.CheckImport(ctx, p.Move); err != nil {
		return p, err
	}
	switch {
	case p.Gone && (p.Stage == Started || p.Stage == Here):
		return p, nil
	case p.Stage == Here:
		return p, Rejectf("%s was already imported as account %s; importing it again would roll back its keys", p.JID, c)
	case p.Gone && p.Stage != Stored:
		return p, i.unknown(name)
	case p.Account.Retired && p.Stage == None:
		return p, Rejectf("%s was already moved out of %s; look for it in the database that it was moved to, or link it again", p.JID, i.Place)
	case len(p.Account.UnknownTables) > 0:
		return p, Rejectf("%s has rows in %s, which this release can't import, and nothing was changed. Update session-manager, "+
			"or delete these rows if the account doesn't need them", p.JID, strings.Join(p.Account.UnknownTables, ", "))
	case !p.Gone && p.Account.PreKeys == 0:
		return p, Rejectf("%s was never fully linked (it has no pre-keys); link it again", p.JID)
	}
	return p, nil
}

func (i *Import) unknown(name string) error {
	return Rejectf("%s has no account %s; omit --as to list its accounts", i.Place, name)
}

// Execute runs an import. The order of its steps ensures that the account never runs here while the other gateway can
// still use it. If the process dies at any step, either the source is unchanged, or the account is stopped here and
// repeating the command finishes the job:
//
//	died before   | source          | here               | repeating the command
//	--------------|-----------------|--------------------|------------------------
//	BeginImport   | unchanged       | nothing            | starts the import
//	EndImport     | unchanged       | some rows, stopped | copies everything again
//	Retire        | unchanged       | all rows, stopped  | copies everything again
//	StartImported | account removed | all rows, stopped  | starts the account
//
// With RetireFirst, Retire comes right after BeginImport, and the rows stay readable until the end.
func (i *Import) Execute(ctx context.Context, p Plan) error {
	if p.Done() {
		return nil
	}
	if !p.Gone {
		if err := i.copy(ctx, p.Move); err != nil {
			return err
		}
	}
	if !i.KeepSource {
		if err := i.Source.Retire(ctx, p.JID); err != nil {
			return fmt.Errorf("%s was imported, but stays stopped because %s still has it: %w", p.JID, i.Place, err)
		}
	}
	// The other gateway no longer has the account, so it is too late to cancel.
	if err := i.Store.StartImported(context.WithoutCancel(ctx), p.Move, i.shared()); err != nil {
		return fmt.Errorf("%s was imported, but stays stopped until this command succeeds: %w", p.JID, err)
	}
	return nil
}

// shared returns how long the other gateway may still use the keys.
func (i *Import) shared() time.Duration {
	switch {
	case i.KeepSource:
		return -1
	case i.RetireFirst:
		return sharedKeysWindow
	}
	return 0
}

func (i *Import) copy(ctx context.Context, m Move) error {
	if !i.RetireFirst || i.KeepSource {
		return i.copyRows(ctx, m, i.Store.BeginImport)
	}
	if err := i.Store.BeginImport(ctx, m); err != nil {
		return err
	}
	err := i.Source.Retire(ctx, m.JID)
	if err == nil {
		err = i.copyRows(ctx, m, func(context.Context, Move) error { return nil })
	}
	if err != nil {
		return fmt.Errorf("%s stays stopped until this command succeeds: %w", m.JID, err)
	}
	return nil
}

// copyRows stores the account's rows. It calls begin only once the first rows have been read: if another command has
// imported the account since Find, the source has none, and the stored rows must be kept.
func (i *Import) copyRows(ctx context.Context, m Move, begin func(context.Context, Move) error) error {
	started := false
	var storeErr error // kept separately, because the source would prefix it with its own name
	err := i.Source.Read(ctx, m.JID, func(rows Rows) error {
		if !started {
			if storeErr = begin(ctx, m); storeErr != nil {
				return storeErr
			}
			started = true
		}
		for batch := range slices.Chunk(rows.Values, MaxBatchRows) {
			if storeErr = i.Store.PutRows(ctx, m, Rows{Table: rows.Table, Columns: rows.Columns, Values: batch}); storeErr != nil {
				return storeErr
			}
		}
		return nil
	})
	if err = cmp.Or(storeErr, err); err != nil {
		return err
	}
	return i.Store.EndImport(ctx, m)
}

// Device returns the name by which users identify an account: its phone number, or the full JID if several devices
// share the number.
func Device(accounts []Account, jid types.JID) string {
	for _, one := range accounts {
		if one.JID.User == jid.User && one.JID != jid {
			return jid.String()
		}
	}
	return jid.User
}
