package optouts

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
	"session-manager/node/store/settings"
)

// List is the opt-out list of one account, for its owner. Its methods take the addresses of one person as the caller knows them, the
// likeliest first: both national forms of the number, the LID, or all three.
type List struct {
	guard    *fence.Guard
	store    *Store
	settings *settings.Cache
}

// NewList returns the list of guard's account.
func NewList(guard *fence.Guard, store *Store, set *settings.Cache) *List {
	return &List{guard: guard, store: store, settings: set}
}

// OptOut returns a person's oldest entry. It runs no query if the cached settings show that the list is empty.
func (l *List) OptOut(ctx context.Context, jids address.Chat) (_ account.OptOut, found bool, err error) {
	if !l.settings.MayHaveOptOuts() {
		return account.OptOut{}, false, nil
	}
	entries, err := fence.Read(ctx, l.guard, func(ctx context.Context) ([]entry, error) {
		_, entries, err := l.store.find(ctx, l.guard.Hold.Cliente(), jids)
		return entries, err
	})
	if err != nil || len(entries) == 0 {
		return account.OptOut{}, false, err
	}
	return entries[0].OptOut, true, nil
}

// PutOptOut adds a person to the list, and returns their entry. An existing entry keeps its source and time, and gets the addresses that
// it lacked. Entries that turn out to be the same person become one.
func (l *List) PutOptOut(ctx context.Context, jids address.Chat, source account.OptOutSource) (account.OptOut, error) {
	l.settings.MarkOptOuts() // before the write, which may commit even if it returns an error
	var merged entry
	err := l.change(ctx, jids, func(p contacts.Match, stored []entry) (put *entry, deleted []entry) {
		if p.IsEmpty() {
			return nil, nil
		}
		merged, deleted = merge(newEntry(p, source, database.FromMicros(database.Micros(time.Now()))), stored)
		return &merged, deleted
	})
	switch {
	case err != nil:
		return account.OptOut{}, err
	case merged == entry{}:
		return account.OptOut{}, fmt.Errorf("%w: only a person can opt out", account.ErrInvalidRecipient)
	}
	return merged.OptOut, nil
}

// ImportOptOuts adds those people who aren't listed yet, and returns each person's entry.
func (l *List) ImportOptOuts(ctx context.Context, addresses []address.Chat) ([]account.ImportedOptOut, error) {
	l.settings.MarkOptOuts() // as in PutOptOut
	c := l.guard.Hold.Cliente()
	imported := make([]account.ImportedOptOut, len(addresses))

	err := l.guard.Transact(ctx, func(ctx context.Context) error {
		if err := settings.Lock(ctx, l.guard.DB, c); err != nil {
			return err
		}
		people, listed, err := l.store.findAll(ctx, c, addresses)
		if err != nil {
			return err
		}

		clear(imported)
		before := len(listed)
		now := database.FromMicros(database.Micros(time.Now()))
		for i, p := range people {
			if e := firstMatch(listed, &p); e != nil {
				imported[i].OptOut = e.OptOut
				imported[i].LID = cmp.Or(e.LID, p.LID)
			} else if !p.IsEmpty() {
				e := newEntry(p, account.OptOutByAPI, now)
				imported[i] = account.ImportedOptOut{OptOut: e.OptOut, IsNew: true}
				listed = append(listed, e)
			}
		}
		return l.insert(ctx, listed[before:]...)
	})
	return imported, err
}

// KeepAddresses copies the pair that the account knows for a listed person into their entry, so that the entry still matches both
// addresses once the pair is deleted. It does nothing if the person isn't listed.
func (l *List) KeepAddresses(ctx context.Context, jids address.Chat) error {
	if !l.settings.MayHaveOptOuts() {
		return nil
	}
	return l.change(ctx, jids, func(p contacts.Match, stored []entry) (put *entry, deleted []entry) {
		if len(stored) == 0 {
			return nil, nil
		}
		merged, deleted := merge(newEntry(p, stored[0].Source, stored[0].CreatedAt), stored)
		return &merged, deleted
	})
}

// DeleteOptOut deletes all entries that match a person.
func (l *List) DeleteOptOut(ctx context.Context, jids address.Chat) error {
	return l.change(ctx, jids, func(_ contacts.Match, stored []entry) (put *entry, deleted []entry) { return nil, stored })
}

func newEntry(p contacts.Match, source account.OptOutSource, at time.Time) entry {
	return entry{OptOut: account.OptOut{Phone: p.Phone, LID: p.LID, Source: source, CreatedAt: at}, otherPhone: p.OtherPhone}
}

// change reads a person's entries while the list is locked, deletes those that decide returns, and stores put unless it is nil. decide
// may be called more than once.
func (l *List) change(ctx context.Context, jids address.Chat, decide func(contacts.Match, []entry) (put *entry, deleted []entry)) error {
	db, c := l.guard.DB, l.guard.Hold.Cliente()
	return l.guard.Transact(ctx, func(ctx context.Context) error {
		if err := settings.Lock(ctx, db, c); err != nil {
			return err
		}
		p, stored, err := l.store.find(ctx, c, jids)
		if err != nil {
			return err
		}
		put, deleted := decide(p, stored)
		for _, e := range deleted {
			if _, err := db.Exec(ctx, "DELETE FROM opt_outs WHERE cliente = $1 AND phone = $2 AND lid = $3", int64(c), e.Phone, e.LID); err != nil {
				return err
			}
		}
		if put == nil {
			return nil
		}
		return l.insert(ctx, *put)
	})
}

// insert stores entries. The caller has locked the list in a fenced transaction.
func (l *List) insert(ctx context.Context, entries ...entry) error {
	db := l.guard.DB
	c := int64(l.guard.Hold.Cliente())
	for _, e := range entries {
		if _, err := db.Exec(ctx, `INSERT INTO opt_outs (cliente, phone, other_phone, lid, source, created_at) VALUES ($1, $2, $3, $4, $5, $6)
			ON CONFLICT DO NOTHING`, c, e.Phone, e.otherPhone, e.LID, string(e.Source), database.Micros(e.CreatedAt)); err != nil {
			return err
		}
	}

	_, err := db.Exec(ctx, "UPDATE settings SET has_opt_outs = true WHERE cliente = $1 AND NOT has_opt_outs", c)
	return err
}
