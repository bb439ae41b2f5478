// Package botpause keeps an account's bots quiet in the chats that a person has taken over.
package botpause

import (
	"context"
	"time"

	"session-manager/node/address"
	"session-manager/node/session/internal/conn"
)

// Store stores the pauses. A chat is given by its JIDs, the likeliest first.
type Store interface {
	// BotPauseEnd returns the end of the latest pause in a chat, which may have passed, or the zero time.
	BotPauseEnd(ctx context.Context, chat address.Chat) (time.Time, error)
	// SetBotPause replaces the pause of a chat, and sets HasBotPauses. A zero end deletes the pause.
	SetBotPause(ctx context.Context, chat address.Chat, end time.Time) error
}

// List holds the pauses of one account. It is safe for concurrent use, and makes no query for an account that has never had a pause.
type List struct {
	conn  *conn.Conn
	store Store
	busy  chan struct{} // capacity 1; held during a change, and while an event that depends on a pause is stored
}

// NewList returns the List of an account.
func NewList(c *conn.Conn, store Store) *List {
	return &List{conn: c, store: store, busy: make(chan struct{}, 1)}
}

// End returns the end of the pause that applies to a chat at the given time, or zero if the bot isn't paused then.
func (l *List) End(ctx context.Context, chat address.Chat, at time.Time) (time.Time, error) {
	if !l.conn.Settings().HasBotPauses {
		return time.Time{}, nil
	}

	end, err := l.store.BotPauseEnd(ctx, chat)
	if err != nil || !end.After(at) {
		return time.Time{}, err
	}
	return end, nil
}

// With calls f with the result of End, and lets no pause change until f returns. An event that f stores therefore agrees with the order
// of the log: it has a pause if the message that caused the pause precedes it.
func (l *List) With(ctx context.Context, chat address.Chat, at time.Time, f func(end time.Time) error) error {
	return l.locked(ctx, func() error {
		end, err := l.End(ctx, chat, at)
		if err != nil {
			return err
		}
		return f(end)
	})
}

// Set replaces the pause of a chat. A zero end hands the chat back to the bot.
func (l *List) Set(ctx context.Context, chat address.Chat, end time.Time) error {
	return l.locked(ctx, func() error { return l.store.SetBotPause(ctx, chat, end) })
}

// IsAutomatic reports whether a person's message pauses the bot.
func (l *List) IsAutomatic() bool { return l.conn.Settings().PauseBotMinutes > 0 }

// PersonWrote pauses the bot for as long as the settings say, because a person wrote in a chat for the account. A longer pause stays.
func (l *List) PersonWrote(ctx context.Context, chat address.Chat, at time.Time) error {
	end := at.Add(time.Duration(l.conn.Settings().PauseBotMinutes) * time.Minute)
	return l.With(ctx, chat, at, func(current time.Time) error {
		if !end.After(current) {
			return nil
		}
		return l.store.SetBotPause(ctx, chat, end)
	})
}

// locked runs f with the lock. It gives the lock up when ctx ends, because a handler that outlives its connection must not block the next
// connection.
func (l *List) locked(ctx context.Context, f func() error) error {
	select {
	case l.busy <- struct{}{}:
	case <-ctx.Done():
		return l.conn.CheckError(context.Cause(ctx))
	}

	release := func() { <-l.busy }
	keep := context.AfterFunc(ctx, release)
	defer func() {
		if keep() {
			release()
		}
	}()
	return f()
}
