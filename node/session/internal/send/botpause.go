package send

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/sendrules"
	"session-manager/node/session/internal/addr"
)

// isFromBot reports whether the job is a message that yields to a person.
func (p *pipeline) isFromBot() bool {
	return p.recipient.obeys(sendrules.BotPause) && p.recipient.message.UnlessBotPaused
}

// checkBotPause returns ErrBotPaused for a bot's message to a chat that a person has taken over, or in which it has no turns left. A
// message that may have been sent must be able to complete.
func (p *pipeline) checkBotPause(ctx context.Context) error {
	if !p.isFromBot() {
		return nil
	}
	chat := addr.Named(p.recipient.person)
	if allowed, err := p.sender.botPauses.Allows(ctx, chat); err != nil || allowed {
		return err
	}

	if err := p.recall(ctx); err != nil || p.earlier != NotSent {
		return err
	}
	return p.sender.botPauses.Reject(ctx, chat)
}

// countBotTurn counts a bot's message before it leaves, because the answer can arrive before the acknowledgement. A retry doesn't count.
func (p *pipeline) countBotTurn(ctx context.Context) error {
	if !p.isFromBot() || !p.sender.botPauses.CountsTurns() {
		return nil
	}

	if err := p.recall(ctx); err != nil || p.earlier != NotSent {
		return err
	}
	p.sender.botPauses.BotWrote(addr.Named(p.recipient.person))
	return nil
}

// noteTakeover pauses the bot before a person's message leaves. A retry doesn't, because the chat may have been handed back since.
func (p *pipeline) noteTakeover(ctx context.Context) error {
	r := p.recipient
	if !r.obeys(sendrules.BotPause) || r.message.Origin != account.OriginPerson {
		return nil
	}
	chat := addr.Named(r.person)
	if reacts, err := p.sender.botPauses.ReactsToPerson(ctx, chat); err != nil || !reacts {
		return err
	}
	p.takeoverAt = time.Now()

	if err := p.recall(ctx); err != nil || p.earlier != NotSent {
		return err
	}
	return p.sender.botPauses.TakeOver(ctx, chat, p.takeoverAt)
}

// endWait answers the chat's call for a person once WhatsApp has accepted a person's message. A failure is only logged, because the
// message was sent.
func (p *pipeline) endWait() {
	if p.takeoverAt.IsZero() || p.sent.Replayed {
		return
	}

	c := p.sender.conn
	if err := p.sender.botPauses.EndWait(c.Context(), addr.Named(p.recipient.person), p.takeoverAt); err != nil {
		c.Log.Warn("ending a chat's wait for a person failed", "err", err)
	}
}

// checkBot returns ErrOptedOut or ErrBotPaused if a bot's new message to a resolved chat would get that error.
func (s *Sender) checkBot(ctx context.Context, to types.JID) error {
	if err := s.Recipient(kindOf(&account.Message{}, to), to).CheckOptOut(ctx); err != nil {
		return err
	}

	chat := addr.Named(to)
	if allowed, err := s.botPauses.Allows(ctx, chat); err != nil || allowed {
		return err
	}
	return s.botPauses.Reject(ctx, chat)
}
