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

// ImportStore is our credential store, as imports use it.
type ImportStore interface {
	// Moved returns the move of an account, by its phone number or its whole JID. Of several devices it chooses one that is on its way, or
	// else is here.
	Moved(ctx context.Context, name string) (Move, Stage, error)
	// CheckImport returns how far an import has come, or why it is refused. It changes nothing.
	CheckImport(ctx context.Context, m Move) (Stage, error)
	// BeginImport prepares the cliente, and deletes what an earlier attempt has stored.
	BeginImport(ctx context.Context, m Move) error
	PutRows(ctx context.Context, m Move, rows Rows) error
	// EndImport records that all rows are stored.
	EndImport(ctx context.Context, m Move) error
	// StartImported lets the account run. For the duration shared the other gateway may still use the keys; -1 has no end.
	StartImported(ctx context.Context, m Move, shared time.Duration) error
}

// Import moves accounts from another gateway to our store.
type Import struct {
	Source Source
	Store  ImportStore
	Place  string // of the source, without a password
	Run    string // identifies this command
	// RetireFirst retires an account before it is copied. It is for gateways of which nothing shows whether they run: one that does
	// can't step the ratchets any more after its next restart.
	RetireFirst bool
	// KeepSource leaves the account in the source, which may be read-only.
	KeepSource bool
}

// sharedAtFirst is how long a gateway may go on with an account that was taken from it while it ran unnoticed.
const sharedAtFirst = 15 * time.Minute

// Arrival is an account on its way to a cliente.
type Arrival struct {
	Move
	Account Account // as the source has it; only its JID is known if it isn't there any more
	Stage   Stage   // how far an earlier command has come
	Gone    bool    // the source doesn't have the account any more
}

// Done reports whether an earlier command has moved the account.
func (a Arrival) Done() bool { return a.Gone && a.Stage != Stored }

// Find looks for an account in those that the source has, by its phone number or its whole JID, and checks that it can become the
// cliente.
func (i *Import) Find(ctx context.Context, accounts []Account, name string, c ownership.Cliente) (a Arrival, err error) {
	var found []string
	for _, one := range accounts {
		if one.JID.String() == name || one.JID.User == name {
			a.Account, found = one, append(found, one.JID.String())
		}
	}
	if len(found) > 1 {
		return a, Refuse("%s has several devices: name one of them, %s", name, strings.Join(found, " or "))
	}
	earlier, stage, err := i.Store.Moved(ctx, name)
	if err != nil {
		return a, err
	}
	if a.Gone = len(found) == 0; a.Gone {
		if a.Account.JID = earlier.JID; stage == None || earlier.Place != i.Place || stage == Copying || stage == Exporting || stage == Exported {
			return a, i.unknown(name)
		}
	}
	a.Move = Move{Cliente: c, JID: a.Account.JID, Place: i.Place, Run: i.Run}
	if a.Stage, err = i.Store.CheckImport(ctx, a.Move); err != nil {
		return a, err
	}
	switch {
	case a.Gone && (a.Stage == Started || a.Stage == Here):
		return a, nil
	case a.Stage == Here:
		return a, Refuse("%s is already here, as cliente %s: a second import would set its keys back", a.JID, c)
	case a.Gone && a.Stage != Stored:
		return a, i.unknown(name)
	case a.Account.Retired && a.Stage == None:
		return a, Refuse("%s was moved away from %s before: look for it in the store that it went to, or pair it again", a.JID, i.Place)
	case len(a.Account.UnknownTables) > 0:
		return a, Refuse("%s has rows in %s, which this release can't import, and nothing was changed. Update session-manager, "+
			"or delete these rows if the account doesn't need them", a.JID, strings.Join(a.Account.UnknownTables, ", "))
	case !a.Gone && a.Account.PreKeys == 0:
		return a, Refuse("%s was never fully paired (it has no pre-keys): pair it again", a.JID)
	}
	return a, nil
}

func (i *Import) unknown(name string) error {
	return Refuse("%s has no account %s: leave out --as to list those that it has", i.Place, name)
}

// Carry carries out an import. The order of its steps makes sure that the account never runs here while the other gateway can still use
// it. If the process dies at any step, either the source is as it was, or the account is stopped here and the same command finishes the
// job:
//
//	died before    | source            | here                    | the same command
//	---------------|-------------------|-------------------------|---------------------------------
//	BeginImport    | as it was         | nothing                 | begins
//	EndImport      | as it was         | some rows, stopped      | copies everything anew
//	Retire         | as it was         | all rows, stopped       | copies everything anew
//	StartImported  | without it        | all rows, stopped       | starts it
//
// With RetireFirst, Retire comes right after BeginImport, and the rows can be read until the end.
func (i *Import) Carry(ctx context.Context, a Arrival) error {
	if a.Done() {
		return nil
	}
	if !a.Gone {
		if err := i.copy(ctx, a.Move); err != nil {
			return err
		}
	}
	if !i.KeepSource {
		if err := i.Source.Retire(ctx, a.JID); err != nil {
			return fmt.Errorf("%s is stored here, but %s still has it, so it stays stopped: %w", a.JID, i.Place, err)
		}
	}
	// The other gateway doesn't have the account any more, so an interruption comes too late.
	if err := i.Store.StartImported(context.WithoutCancel(ctx), a.Move, i.shared()); err != nil {
		return fmt.Errorf("%s is stored here, and stopped until this command succeeds: %w", a.JID, err)
	}
	return nil
}

// shared returns how long the other gateway may still use the keys.
func (i *Import) shared() time.Duration {
	switch {
	case i.KeepSource:
		return -1
	case i.RetireFirst:
		return sharedAtFirst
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
		return fmt.Errorf("%s is stopped until this command succeeds: %w", m.JID, err)
	}
	return nil
}

// copyRows stores the account's rows. It calls begin once it has the first ones: if another command has moved the account since Find, the
// source has none, and those that are here must stay.
func (i *Import) copyRows(ctx context.Context, m Move, begin func(context.Context, Move) error) error {
	begun := false
	var ours error // of the store: the source would add its own name
	err := i.Source.Read(ctx, m.JID, func(rows Rows) error {
		if !begun {
			if ours = begin(ctx, m); ours != nil {
				return ours
			}
			begun = true
		}
		for some := range slices.Chunk(rows.Values, MostRows) {
			if ours = i.Store.PutRows(ctx, m, Rows{Table: rows.Table, Columns: rows.Columns, Values: some}); ours != nil {
				return ours
			}
		}
		return nil
	})
	if err = cmp.Or(ours, err); err != nil {
		return err
	}
	return i.Store.EndImport(ctx, m)
}

// Device returns how people name an account: its phone number, or the whole JID if several devices have that.
func Device(accounts []Account, jid types.JID) string {
	for _, one := range accounts {
		if one.JID.User == jid.User && one.JID != jid {
			return jid.String()
		}
	}
	return jid.User
}
