package botpause

import (
	"cmp"
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/payload"
)

// limitPause is how long a bot is paused when it exceeds its turns. It gives a person time to look at the chat.
const limitPause = 24 * time.Hour

// CountsTurns reports whether the account limits the turns of its bots.
func (l *List) CountsTurns() bool { return l.conn.Settings().BotTurnsPerHour > 0 }

// MessageArrived makes the bot's next message in a chat a turn.
func (l *List) MessageArrived(chat address.Chat) {
	if l.CountsTurns() {
		l.turns.hear(chat)
	}
}

// BotWrote counts a turn if a message has arrived in the chat since the bot's last one.
func (l *List) BotWrote(chat address.Chat) { l.turns.answer(chat, time.Now()) }

func (l *List) isOutOfTurns(chat address.Chat) bool {
	limit := l.conn.Settings().BotTurnsPerHour
	return limit > 0 && l.turns.wouldExceed(chat, limit, time.Now())
}

// Allows reports whether the bot may write in a chat now. It changes nothing.
func (l *List) Allows(ctx context.Context, chat address.Chat) (bool, error) {
	pause, err := l.Get(ctx, chat)
	return !pause.End.After(time.Now()) && !l.isOutOfTurns(chat), err
}

// Reject returns the error for a request that Allows has denied. If the limit on turns is the cause, it first pauses the bot and calls for
// a person.
func (l *List) Reject(ctx context.Context, chat address.Chat) error {
	if !l.isOutOfTurns(chat) {
		return account.ErrBotPaused
	}

	err := l.With(ctx, chat, func(pause account.BotPause) error {
		if pause.End.After(time.Now()) || !l.isOutOfTurns(chat) { // the chat may have been handed back meanwhile
			return nil
		}
		pause.End = time.Now().Add(limitPause)
		return l.callPerson(ctx, chat, &pause, payload.TurnLimit)
	})
	return cmp.Or[error](err, account.ErrBotPaused)
}
