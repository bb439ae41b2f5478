// Package botpauses stores the chats in which an account's bots stay quiet. Any node may read the pauses through Store. Only the owner
// changes them, through List, so it can rely on its settings cache to know that there are none.
//
// A chat is given by its JIDs as the caller knows them, the likeliest first. A person's other addresses are added here.
package botpauses

import (
	"context"
	"time"

	"go.mau.fi/util/dbutil"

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
	ends, err := s.pauseEnds(ctx, c, chats)
	return ends, s.db.WrapError(err)
}

func (s *Store) pauseEnds(ctx context.Context, c ownership.Cliente, chats []address.Chat) ([]time.Time, error) {
	ends := make([]time.Time, len(chats))
	people, err := s.contacts.IdentifyAll(ctx, c, chats)
	if err != nil {
		return ends, err
	}
	jids := []string{}
	for _, p := range people {
		jids = append(jids, p.Chat...)
	}

	type pause struct {
		chat string
		end  int64
	}
	rows, err := s.db.Query(database.Typed(ctx), "SELECT chat, ends_at FROM bot_pauses WHERE cliente = $1 AND chat = ANY ($2::text[])",
		int64(c), jids)
	pauses, err := dbutil.ConvertRowFn[pause](func(row dbutil.Scannable) (p pause, err error) {
		return p, row.Scan(&p.chat, &p.end)
	}).NewRowIter(rows, err).AsList()

	for i := range chats {
		for _, p := range pauses {
			if end := database.FromMicros(p.end); people[i].Has(p.chat) && end.After(ends[i]) {
				ends[i] = end
			}
		}
	}
	return ends, err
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

// BotPauseEnd is like Store.PauseEnds for one chat.
func (l *List) BotPauseEnd(ctx context.Context, chat address.Chat) (time.Time, error) {
	return fence.Read(ctx, l.guard, func(ctx context.Context) (time.Time, error) {
		ends, err := l.store.pauseEnds(ctx, l.guard.Hold.Cliente(), []address.Chat{chat})
		return ends[0], err
	})
}

// SetBotPause replaces the pause of a chat, and sets HasBotPauses. A zero end deletes the pause.
func (l *List) SetBotPause(ctx context.Context, chat address.Chat, end time.Time) error {
	db := l.guard.DB
	c := l.guard.Hold.Cliente()
	if !end.IsZero() {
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
		if err != nil || end.IsZero() {
			return err
		}

		for _, jid := range p.Likeliest() {
			_, err := db.Exec(ctx, "INSERT INTO bot_pauses (cliente, chat, ends_at) VALUES ($1, $2, $3)", int64(c), jid, database.Micros(end))
			if err != nil {
				return err
			}
		}
		_, err = db.Exec(ctx, "UPDATE settings SET has_bot_pauses = true WHERE cliente = $1 AND NOT has_bot_pauses", int64(c))
		return err
	})
}
