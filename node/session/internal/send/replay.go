package send

import (
	"context"
	"errors"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
)

// Progress says how far the earlier attempts at a request got.
type Progress uint8

// The stages of progress.
const (
	NotSent    Progress = iota // there was no attempt, or it certainly reached no one
	MaybeSent                  // the outcome is unknown
	PartlySent                 // some messages of an album are acknowledged
	Complete
)

// recognizeRetry looks for earlier attempts. A light message that has no pace to wait for saves that query unless a step fails.
func (p *pipeline) recognizeRetry(ctx context.Context) error {
	if p.isLight && p.sender.MinInterval() == 0 {
		return p.resume(ctx)
	}
	return p.recall(ctx)
}

// resume continues a suspended request.
func (p *pipeline) resume(ctx context.Context) error {
	isReset, err := p.request.Resume(ctx)
	if isReset {
		p.recalled = false
	}
	return err
}

// recall sets p.earlier, unless it is known.
func (p *pipeline) recall(ctx context.Context) (err error) {
	if err := p.resume(ctx); err != nil || p.recalled {
		return err
	}
	p.recalled = true

	if err := p.request.Load(ctx); err != nil || !p.request.Duplicate {
		return err
	}
	p.earlier, err = p.Carrier.Recall(ctx, p.request)
	return err
}

// replayOrReject returns the error for a message that can't be sent because of cause, or nil if an earlier attempt has sent it. Most errors
// promise that nothing was sent, so they are hidden if an earlier attempt may have been.
func (p *pipeline) replayOrReject(ctx context.Context, cause error) error {
	if conn.IsOwnershipError(cause) || errors.Is(cause, account.ErrStoreUnavailable) {
		return cause
	}
	if err := p.recall(ctx); err != nil && (ctx.Err() == nil || isRuleError(cause)) {
		return err
	}

	switch {
	case p.earlier == Complete:
		return nil
	case p.earlier == NotSent, p.retriesAfter(cause):
		return cause
	case p.earlier == PartlySent:
		return incompleteAlbum(cause)
	}
	return conn.UnknownOutcome(cause)
}

// retriesAfter reports whether the caller of an incomplete send won't conclude from cause that nothing was sent. The outbox knows that its
// item may have been sent, and needs the cause to decide how long to wait.
func (p *pipeline) retriesAfter(cause error) bool {
	switch {
	case errors.Is(cause, account.ErrNotReady), errors.Is(cause, account.ErrBusy):
		return true
	case p.fromOutbox:
		return isRuleError(cause) || errors.As(cause, new(*account.PacedError))
	}
	return p.earlier == MaybeSent && errors.As(cause, new(*account.NewChatError))
}
