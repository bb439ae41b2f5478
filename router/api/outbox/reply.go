package outbox

import (
	"context"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// isReply reports whether a request is a person's answer to a recent message from the recipient, who has these addresses.
func (s Stores) isReply(ctx context.Context, c ownership.Cliente, r *account.OutboxRequest, jids []string) (bool, error) {
	if r.Message.Origin != account.OriginPerson || r.Tag != "" {
		return false, nil
	}

	last, err := s.OptOuts.LastLiveMessage(ctx, c, jids)
	return last.IsRecent(), err
}

// isBlockedByOptOut reports whether the recipient's opt-out rejects a request. With reply_after_opt_out, the account's owner decides about
// a reply when it leaves.
func (s Stores) isBlockedByOptOut(ctx context.Context, c ownership.Cliente, r *account.OutboxRequest, jids []string) (bool, error) {
	listed, err := s.OptOuts.IsOptedOut(ctx, c, jids)
	if err != nil || !listed || !r.IsReply {
		return listed, err
	}

	set, err := s.Settings.Settings(ctx, c)
	return !set.Rules.ReplyAfterOptOut, err
}
