package send

import (
	"context"
	"errors"
	"slices"
	"time"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/sendrules"
	"session-manager/node/session/internal/addr"
)

// Recipient applies the opt-out list and the limits on new chats to one person whom a request reaches. A nil Recipient passes all checks.
type Recipient struct {
	sender  *Sender
	kind    *sendrules.Kind
	person  types.JID
	message *account.Message // nil unless the request is a message to a chat

	// The addresses and the version of the opt-out list with which the person last passed.
	checked []types.JID
	version int

	counted []string // the addresses under which Reserve has counted a new chat
}

// Recipient returns the checks for a person who gets a request of the given kind.
func (s *Sender) Recipient(kind *sendrules.Kind, person types.JID) *Recipient {
	return &Recipient{sender: s, kind: kind, person: person}
}

func (r *Recipient) obeys(rule sendrules.Rule) bool { return r != nil && r.kind.Obeys(rule) }

func (r *Recipient) fromOutbox() bool { return r.message != nil && r.message.OutboxID != "" }

// Check returns ErrOptedOut or an *account.NewChatError if the request must not reach the person. It never asks WhatsApp.
func (r *Recipient) Check(ctx context.Context) error {
	if err := r.CheckOptOut(ctx); err != nil || !r.obeys(sendrules.NewChats) {
		return err
	}
	return r.sender.newChats.Check(ctx, r.person, r.fromOutbox())
}

// Reserve is like Check, but also counts a new chat.
func (r *Recipient) Reserve(ctx context.Context) (err error) {
	if err := r.CheckOptOut(ctx); err != nil || !r.obeys(sendrules.NewChats) {
		return err
	}
	r.counted, err = r.sender.newChats.Reserve(ctx, r.person, r.fromOutbox())
	return err
}

// Release undoes Reserve, for a request that certainly didn't reach the person.
func (r *Recipient) Release() {
	if r != nil && r.counted != nil {
		r.sender.newChats.Release(r.counted)
	}
}

// CheckOptOut returns ErrOptedOut if the person is listed. A repeated call reads the list only if the list has changed, or the account has
// learned another of the person's addresses.
func (r *Recipient) CheckOptOut(ctx context.Context) error {
	if !r.obeys(sendrules.OptOuts) {
		return nil
	}
	version, err := r.sender.optOuts.Version(ctx)
	if err != nil || !r.sender.conn.Settings().HasOptOuts {
		return err
	}
	addresses, err := r.sender.recipients.Addresses(ctx, r.person)
	if err != nil || version == r.version && slices.Equal(addresses, r.checked) {
		return err
	}

	jids := addr.Strings(addresses)
	switch err = r.sender.optOuts.Check(ctx, jids); {
	case err == nil:
		r.checked = addresses
		r.version = version
	case errors.Is(err, account.ErrOptedOut) && r.message != nil:
		// This pass isn't remembered, because the exception can end without a change to the list.
		if allowed, err := r.sender.optOuts.AllowsReply(ctx, r.message, jids); allowed || err != nil {
			return err
		}
	}
	return err
}

// checkUnreadable applies optout.List.CheckUnreadable to an item of the outbox. A reply passes, because its author has seen the chat.
func (r *Recipient) checkUnreadable(ctx context.Context) error {
	if !r.obeys(sendrules.OptOuts) || !r.fromOutbox() || r.message.QueuedAsReply || r.sender.conn.Settings().Rules.OptOutKeywords == "" {
		return nil
	}

	addresses, err := r.sender.recipients.Addresses(ctx, r.person)
	if err != nil {
		return err
	}
	return r.sender.optOuts.CheckUnreadable(ctx, addr.Strings(addresses))
}

// checkLock rejects a direct message to a stranger during WhatsApp's lock on new chats. A change to a message starts no chat.
func (p *pipeline) checkLock(ctx context.Context) (err error) {
	r := p.recipient
	if !r.obeys(sendrules.NewChats) || p.fromOutbox || r.message.Change != nil || p.isLockTrial {
		return nil
	}

	p.isLockTrial, err = p.sender.newChats.CheckLock(ctx, r.person)
	return err
}

const (
	maxOptOutWait = 10 * time.Second // from the login
	optOutPoll    = 50 * time.Millisecond
)

// awaitOptOuts delays a message while WhatsApp's offline queue may still have its recipient's opt-out keyword. The wait is short, because
// a caller is waiting too.
func (p *pipeline) awaitOptOuts(ctx context.Context) error {
	c := p.sender.conn
	if !p.recipient.obeys(sendrules.OptOuts) || !c.Offline.IsCatchingUp() || c.Settings().Rules.OptOutKeywords == "" {
		return nil
	}

	ctx, stop := c.UntilStop(ctx)
	defer stop()
	ctx, cancel := context.WithTimeout(ctx, min(maxOptOutWait-time.Since(c.Current().ConnectedAt), timeToWait(ctx)-2*workTime))
	defer cancel()

	for c.Offline.IsCatchingUp() {
		select {
		case <-ctx.Done():
			return c.OrStopped(ctx, nil)
		case <-time.After(optOutPoll):
		}
	}
	return nil
}

// checkSuspension returns ErrAccountSuspended if an operator has suspended the account. No kind of message is exempt.
func (p *pipeline) checkSuspension(context.Context) error {
	return p.sender.conn.Settings().Plan.CheckActive()
}

// checkStorage returns ErrStorageFull if the storage limit rejects a message. An item of the outbox was checked when it was accepted, and
// a message that may have been sent must be able to complete.
func (p *pipeline) checkStorage(ctx context.Context) error {
	if p.fromOutbox || !p.Kind.Obeys(sendrules.Storage) {
		return nil
	}
	full := p.sender.storage.CheckStorage(ctx)
	if full == nil {
		return nil
	}

	if err := p.recall(ctx); err != nil || p.earlier != NotSent {
		return err
	}
	if isReply, err := p.recipient.awaitsReply(ctx); err != nil || isReply {
		return err
	}
	return full
}

// awaitsReply reports whether a full account may still send to the person or group.
func (r *Recipient) awaitsReply(ctx context.Context) (_ bool, err error) {
	if r == nil {
		return false, nil
	}

	addresses := []types.JID{r.person}
	if r.person.Server != types.GroupServer {
		if addresses, err = r.sender.recipients.Addresses(ctx, r.person); err != nil {
			return false, err
		}
	}
	return r.sender.storage.AwaitsReply(ctx, addr.Strings(addresses))
}

// isRuleError reports whether the opt-out list, a limit on new chats, the storage limit or a paused bot has rejected a message.
func isRuleError(err error) bool {
	return errors.Is(err, account.ErrOptedOut) || errors.Is(err, account.ErrStorageFull) || errors.Is(err, account.ErrBotPaused) ||
		errors.Is(err, account.ErrAccountSuspended) ||
		errors.Is(err, sendrules.ErrAwaitingCopy) || errors.Is(err, sendrules.ErrNoCopy) || errors.As(err, new(*account.NewChatError))
}
