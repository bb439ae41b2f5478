// Package botpauses stores the chats in which an account's bots stay quiet. Any node may read the pauses through Store. Only the owner
// changes them, through List, so it can rely on its settings cache to know that there are none.
//
// A chat is given by its JIDs as the caller knows them, the likeliest first. A person's other addresses are added here.
package botpauses

import (
	"context"
	"maps"
	"slices"
	"time"

	"go.mau.fi/util/dbutil"
	"go.mau.fi/util/exslices"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
	"session-manager/node/store/settings"
)

// Store reads the pauses of any account.
type Store struct {
	db       *database.Client
	contacts *contacts.Directory
}

// NewStore returns the pauses in db.
func NewStore(db *database.Client, directory *contacts.Directory) *Store {
	return &Store{db: db, contacts: directory}
}

// PauseEnds returns the end of the latest pause in each chat, which may have passed. It is zero for a chat without one.
func (s *Store) PauseEnds(ctx context.Context, c ownership.Cliente, chats []address.Chat) ([]time.Time, error) {
	pauses, err := s.Pauses(ctx, c, chats)
	return exslices.CastFunc(pauses, func(p account.BotPause) time.Time { return p.End }), err
}

// Pauses returns the pause of each chat.
func (s *Store) Pauses(ctx context.Context, c ownership.Cliente, chats []address.Chat) ([]account.BotPause, error) {
	found, err := s.pauses(ctx, c, chats)
	return found, s.db.WrapError(err)
}

func (s *Store) pauses(ctx context.Context, c ownership.Cliente, chats []address.Chat) ([]account.BotPause, error) {
	found := make([]account.BotPause, len(chats))
	people, err := s.contacts.IdentifyAll(ctx, c, chats)
	if err != nil {
		return found, err
	}
	jids := []string{}
	for _, p := range people {
		jids = append(jids, p.Chat...)
	}

	type pause struct {
		chat       string
		end, since int64
	}
	rows, err := s.db.Query(database.Typed(ctx),
		"SELECT chat, ends_at, needs_person_since FROM bot_pauses WHERE cliente = $1 AND chat = ANY ($2::text[])", int64(c), jids)
	pauses, err := dbutil.ConvertRowFn[pause](func(row dbutil.Scannable) (p pause, err error) {
		return p, row.Scan(&p.chat, &p.end, &p.since)
	}).NewRowIter(rows, err).AsList()

	for i := range chats {
		var end, since int64
		for _, p := range pauses {
			if people[i].Has(p.chat) {
				end = max(end, p.end)
				since = max(since, p.since)
			}
		}
		found[i] = account.BotPause{End: database.FromMicros(end), NeedsPersonSince: database.FromMicros(since)}
	}
	return found, err
}

// WaitingChats returns all addresses of the chats that need a person. The result is never nil.
func (s *Store) WaitingChats(ctx context.Context, c ownership.Cliente) ([]string, error) {
	rows, err := s.db.Query(ctx, "SELECT chat FROM bot_pauses WHERE cliente = $1 AND needs_person_since > 0", int64(c))
	jids, err := dbutil.ConvertRowFn[string](dbutil.ScanSingleColumn[string]).NewRowIter(rows, err).AsList()
	if err != nil || len(jids) == 0 {
		return []string{}, s.db.WrapError(err)
	}

	pairs, err := s.contacts.KnownPairs(ctx, c, jids)
	jids = slices.AppendSeq(jids, maps.Values(pairs))
	slices.Sort(jids)
	return slices.Compact(jids), s.db.WrapError(err)
}

// List holds the pauses of one account, for its owner.
type List struct {
	guard    *fence.Guard
	store    *Store
	settings *settings.Cache
}

// NewList returns the pauses of guard's account.
func NewList(guard *fence.Guard, store *Store, set *settings.Cache) *List {
	return &List{guard: guard, store: store, settings: set}
}

// BotPause returns the pause of a chat.
func (l *List) BotPause(ctx context.Context, chat address.Chat) (account.BotPause, error) {
	return fence.Read(ctx, l.guard, func(ctx context.Context) (account.BotPause, error) {
		found, err := l.store.pauses(ctx, l.guard.Hold.Cliente(), []address.Chat{chat})
		return found[0], err
	})
}

// Addresses returns the addresses under which SetBotPause stores a chat.
func (l *List) Addresses(ctx context.Context, chat address.Chat) (address.Chat, error) {
	return fence.Read(ctx, l.guard, func(ctx context.Context) (address.Chat, error) {
		p, err := l.store.contacts.Identify(ctx, l.guard.Hold.Cliente(), chat)
		return p.Likeliest(), err
	})
}

// SetBotPause replaces the pause of a chat, and sets HasBotPauses. A zero End deletes the pause.
func (l *List) SetBotPause(ctx context.Context, chat address.Chat, pause account.BotPause) error {
	db := l.guard.DB
	c := l.guard.Hold.Cliente()
	if !pause.End.IsZero() {
		l.settings.MarkBotPauses() // before the write, which may commit even if it returns an error
	}

	return l.guard.Transact(ctx, func(ctx context.Context) error {
		if err := settings.Lock(ctx, db, c); err != nil {
			return err
		}
		p, err := l.store.contacts.Identify(ctx, c, chat)
		if err != nil {
			return err
		}

		_, err = db.Exec(database.Typed(ctx), "DELETE FROM bot_pauses WHERE cliente = $1 AND chat = ANY ($2::text[])",
			int64(c), []string(p.Chat))
		if err != nil || pause.End.IsZero() {
			return err
		}

		for _, jid := range p.Likeliest() {
			_, err := db.Exec(ctx, "INSERT INTO bot_pauses (cliente, chat, ends_at, needs_person_since) VALUES ($1, $2, $3, $4)",
				int64(c), jid, database.Micros(pause.End), database.Micros(pause.NeedsPersonSince))
			if err != nil {
				return err
			}
		}
		_, err = db.Exec(ctx, "UPDATE settings SET has_bot_pauses = true WHERE cliente = $1 AND NOT has_bot_pauses", int64(c))
		return err
	})
}
