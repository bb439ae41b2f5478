package botpause

import (
	"slices"
	"sync"
	"time"

	"session-manager/node/address"
)

// maxCountedChats limits the chats whose turns an account remembers. The quietest one makes room, so a chat in a loop stays.
const maxCountedChats = 1000

// turnCounter counts a bot's turns of the last hour, by chat.
type turnCounter struct {
	mu    sync.Mutex   // guards chats and its elements
	chats []*chatTurns // ordered by their last incoming message, oldest first
}

type chatTurns struct {
	chat     address.Chat
	turns    []time.Time
	answered bool // the bot has written since the last incoming message
}

func (t *turnCounter) index(chat address.Chat) int {
	return slices.IndexFunc(t.chats, func(c *chatTurns) bool { return c.chat.Is(chat) })
}

// hear records an incoming message.
func (t *turnCounter) hear(chat address.Chat) {
	t.mu.Lock()
	defer t.mu.Unlock()

	latest := &chatTurns{chat: chat}
	if i := t.index(chat); i >= 0 {
		latest.turns = t.chats[i].turns
		t.chats = slices.Delete(t.chats, i, i+1)
	} else if len(t.chats) == maxCountedChats {
		t.chats = slices.Delete(t.chats, 0, 1)
	}
	t.chats = append(t.chats, latest)
}

// answer records a message of the bot.
func (t *turnCounter) answer(chat address.Chat, now time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if i := t.index(chat); i >= 0 && !t.chats[i].answered {
		t.chats[i].answered = true
		t.chats[i].turns = append(t.chats[i].turns, now)
	}
}

// wouldExceed reports whether the bot's next message would be a turn beyond the limit. It forgets the turns that no longer count.
func (t *turnCounter) wouldExceed(chat address.Chat, limit int, now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()

	i := t.index(chat)
	if i < 0 {
		return false
	}
	c := t.chats[i]
	c.turns = slices.DeleteFunc(c.turns, func(at time.Time) bool { return now.Sub(at) >= time.Hour })
	return !c.answered && len(c.turns) >= limit
}

// restart forgets the turns of a chat.
func (t *turnCounter) restart(chat address.Chat) {
	t.mu.Lock()
	defer t.mu.Unlock()

	if i := t.index(chat); i >= 0 {
		t.chats[i].turns = nil
	}
}
