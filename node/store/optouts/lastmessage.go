package optouts

import (
	"context"
	"database/sql"
	"errors"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

// lastLiveSQL reads the last incoming message of account $1 in chat $2 after position $3 that wasn't imported, unless it
// went to a previous number.
const lastLiveSQL = `SELECT happened_at, created_at, payload FROM events e WHERE cliente = $1::bigint AND sequence = (
	SELECT sequence FROM messages WHERE cliente = $1::bigint AND chat = $2::text AND kind < 2 AND kind <> 1 AND NOT seen
	AND position > $3::bigint ORDER BY position DESC, sequence DESC LIMIT 1) AND ` + contacts.OfLinkedNumber

// LastLiveMessage returns the last live message of the person with these addresses. It is zero if none arrived within account.ReplyWindow.
func (s *Store) LastLiveMessage(ctx context.Context, c ownership.Cliente, jids address.Chat) (account.LiveMessage, error) {
	last, err := s.lastLiveMessage(ctx, c, jids)
	return last, s.db.WrapError(err)
}

// LastLiveMessage is like Store.LastLiveMessage, for the account's owner.
func (l *List) LastLiveMessage(ctx context.Context, jids address.Chat) (account.LiveMessage, error) {
	return fence.Read(ctx, l.guard, func(ctx context.Context) (account.LiveMessage, error) {
		return l.store.lastLiveMessage(ctx, l.guard.Hold.Cliente(), jids)
	})
}

func (s *Store) lastLiveMessage(ctx context.Context, c ownership.Cliente, jids address.Chat) (last account.LiveMessage, _ error) {
	since := database.Micros(time.Now().Add(-account.ReplyWindow))
	for _, jid := range jids {
		switch m, err := scanMessage(s.db.QueryRow(ctx, lastLiveSQL, int64(c), jid, since)); {
		case errors.Is(err, sql.ErrNoRows):
		case err != nil:
			return account.LiveMessage{}, err
		case m.StoredAt.After(last.StoredAt):
			last = m
		}
	}
	return last, nil
}
