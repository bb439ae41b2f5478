package account

import (
	"time"

	"session-manager/node/codes"
)

// MaxBotPauseMinutes limits how long a bot can be paused in a chat: 30 days.
const MaxBotPauseMinutes = 30 * 24 * 60

// BotPauseRetention is how long an ended pause stays stored. It still applies to messages that were written during it and arrive late.
const BotPauseRetention = 24 * time.Hour

// ErrBotPaused means that a message with UnlessBotPaused was not sent, because the bot is paused in its chat.
var ErrBotPaused = codes.BotPaused.New("the bot is paused in this chat")

// The commands for pauses need no connection to WhatsApp. Chat is a phone number or a JID.
type (
	// SetBotPause replaces the pause of a chat. A zero Until ends it.
	SetBotPause struct {
		Chat       string
		Until      time.Time
		Unresolved bool // result: see AddOptOut
	}
	// ReadBotPause sets Until to the end of a chat's pause, or to zero if the bot isn't paused there.
	ReadBotPause struct {
		Chat  string
		Until time.Time
	}
)
