package account

import (
	"time"

	"session-manager/node/codes"
)

// MaxBotPauseMinutes limits how long a bot can be paused in a chat: 30 days.
const MaxBotPauseMinutes = 30 * 24 * 60

// maxBotTurns is the largest value of Settings.BotTurnsPerHour.
const maxBotTurns = 1000

// BotPauseRetention is how long an ended pause stays stored. It still applies to messages that were written during it and arrive late.
const BotPauseRetention = 24 * time.Hour

// ErrBotPaused means that a message with UnlessBotPaused was not sent, because the bot is paused in its chat.
var ErrBotPaused = codes.BotPaused.New("the bot is paused in this chat")

// BotPause says who is in charge of a chat. In the zero BotPause, the bot is.
type BotPause struct {
	End              time.Time // may have passed
	NeedsPersonSince time.Time // zero unless the chat waits for a person, which it can do beyond End
}

// Until returns the end of the pause, or zero if the bot isn't paused at the given time.
func (p BotPause) Until(at time.Time) time.Time {
	if !p.End.After(at) {
		return time.Time{}
	}
	return p.End
}

// The commands for pauses need no connection to WhatsApp. Chat is a phone number or a JID.
type (
	// SetBotPause replaces the pause of a chat. A zero Until hands the chat back to the bot.
	SetBotPause struct {
		Chat        string
		Until       time.Time
		NeedsPerson bool     // false leaves an earlier call for a person in place
		Pause       BotPause // result
		Unresolved  bool     // result: see AddOptOut
	}
	// ReadBotPause sets Pause to the pause of a chat.
	ReadBotPause struct {
		Chat  string
		Pause BotPause
	}
)
