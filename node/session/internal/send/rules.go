package send

import (
	"context"
	"errors"
	"slices"

	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/optout"
)

// ruleCheck applies the opt-out list and the limits on new chats to one message. Neither applies to groups.
type ruleCheck struct {
	sender  *Sender
	message *account.Message
	to      types.JID // the recipient as the caller wrote it

	// The addresses and the version of the opt-out list with which the recipient last passed.
	checked []types.JID
	version int
}

// beforeLookup applies both rules with what the account already knows, so that a rejected message causes no query to WhatsApp.
func (r *ruleCheck) beforeLookup(ctx context.Context) error {
	if err := r.checkOptOut(ctx); err != nil || !r.mayStartChat() {
		return err
	}
	return r.sender.newChats.Check(ctx, r.to, r.message.OutboxID != "")
}

// beforeAttempt applies both rules again, because the message may have waited. Its results are those of newchat.Gate.Reserve. The caller
// holds the send lock.
func (r *ruleCheck) beforeAttempt(ctx context.Context) (counted []string, err error) {
	if err := r.checkOptOut(ctx); err != nil || !r.mayStartChat() {
		return nil, err
	}
	return r.sender.newChats.Reserve(ctx, r.to, r.message.OutboxID != "")
}

// checkOptOut returns ErrOptedOut if the recipient is listed. A repeated call reads the list only if the list has changed, or the account
// has learned another of the recipient's addresses.
func (r *ruleCheck) checkOptOut(ctx context.Context) error {
	if r.to.Server == types.GroupServer || optout.Exempts(r.message) {
		return nil
	}
	version, err := r.sender.optOuts.Version(ctx)
	if err != nil || !r.sender.conn.Settings().HasOptOuts {
		return err
	}
	person, err := r.sender.recipients.Addresses(ctx, r.to)
	if err != nil || version == r.version && slices.Equal(person, r.checked) {
		return err
	}
	r.checked, r.version = person, version
	return r.sender.optOuts.Check(ctx, addr.Strings(person))
}

// mayStartChat reports whether the limits on new chats apply. The messages that a listed person may get always continue a chat.
func (r *ruleCheck) mayStartChat() bool {
	return r.to.Server != types.GroupServer && !optout.Exempts(r.message)
}

// isRuleError reports whether the opt-out list, a limit on new chats or the storage limit has rejected a message.
func isRuleError(err error) bool {
	return errors.Is(err, account.ErrOptedOut) || errors.Is(err, account.ErrStorageFull) || errors.As(err, new(*account.NewChatError))
}

// reportsCause reports whether the retry of an incomplete send fails with cause instead of an unknown outcome. The outbox knows that its
// item may have been sent, and needs the cause to decide how long to wait. A direct caller retries after a limit on new chats anyway, but
// would conclude from ErrOptedOut that nothing was sent.
func reportsCause(m *account.Message, cause error) bool {
	if m.OutboxID != "" {
		return isRuleError(cause) || errors.As(cause, new(*account.PacedError))
	}
	return m.Album == nil && errors.As(cause, new(*account.NewChatError))
}
