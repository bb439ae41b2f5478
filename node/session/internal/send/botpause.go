package send

import (
	"context"
	"time"

	"session-manager/node/account"
	"session-manager/node/sendrules"
	"session-manager/node/session/internal/addr"
)

// checkBotPause returns ErrBotPaused for a bot's message to a chat that a person has taken over. A message that may have been sent must
// be able to complete.
func (p *pipeline) checkBotPause(ctx context.Context) error {
	r := p.recipient
	if r == nil || !r.message.UnlessBotPaused {
		return nil
	}
	end, err := p.sender.botPauses.End(ctx, addr.Named(r.person), time.Now())
	if err != nil || end.IsZero() {
		return err
	}

	if err := p.recall(ctx); err != nil || p.earlier != NotSent {
		return err
	}
	return account.ErrBotPaused
}

// pauseBot pauses the bot before a person's message leaves. A retry doesn't, because the chat may have been handed back since.
func (p *pipeline) pauseBot(ctx context.Context) error {
	r := p.recipient
	if p.Kind != sendrules.PrivateMessage || r.message.Origin != account.OriginPerson || !p.sender.botPauses.IsAutomatic() {
		return nil
	}

	if err := p.recall(ctx); err != nil || p.earlier != NotSent {
		return err
	}
	return p.sender.botPauses.PersonWrote(ctx, addr.Named(r.person), time.Now())
}
