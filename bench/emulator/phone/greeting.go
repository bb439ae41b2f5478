package phone

import (
	"fmt"
	"slices"
	"time"

	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/bench/emulator/server"
)

// maxDelayMS limits the delays of greetings and history chunks to an hour.
const maxDelayMS = 3_600_000

// Greeting is the automatic reply of WhatsApp Business to the first message of a direct chat. It looks like a text that the owner wrote.
type Greeting struct {
	Text    string `json:"text"` // "" turns the greeting off
	DelayMS int    `json:"delay_ms,omitempty"`
	Always  bool   `json:"always,omitempty"` // makes it an away message, which also answers later messages
}

// SetGreeting sets a phone's reply to the messages that arrive afterwards.
func (ps *Phones) SetGreeting(number string, g Greeting) error {
	if g.DelayMS < 0 || g.DelayMS > maxDelayMS {
		return fmt.Errorf("%w: want a delay_ms of 0 to %d", server.ErrBadInput, maxDelayMS)
	}
	p, err := ps.find(number)
	if err != nil {
		return err
	}

	p.mail.waitProcessed()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.greeting = g
	return nil
}

// greet schedules the reply to a message that is about to be archived, if it gets one. The caller holds p.mu.
func (p *Phone) greet(m archived) {
	g := p.greeting
	if g.Text == "" || m.byDevice || m.isChange || m.chat.Server != types.HiddenUserServer {
		return
	}

	// An away message pauses for a second, so that two phones don't answer each other at full speed.
	if slices.ContainsFunc(p.archive.messages, func(earlier archived) bool {
		return earlier.chat == m.chat && (!g.Always || earlier.isGreeting && m.at.Sub(earlier.at) < time.Second)
	}) {
		return
	}

	p.server.Go(func() {
		if !p.server.Sleep(time.Duration(g.DelayMS) * time.Millisecond) {
			return
		}
		if err := p.send(outgoing{id: newMessageID(), to: m.chat, message: &waE2E.Message{Conversation: &g.Text}, isGreeting: true}); err != nil {
			p.log.Warn("sending a greeting failed", "number", p.self.Number, "err", err)
		}
	})
}
