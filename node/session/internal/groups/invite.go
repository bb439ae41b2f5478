package groups

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"time"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/groupchat"
)

// invite sends an invitation to each person who can't be added directly. A person gets one invitation per key, however
// often the request is repeated. An invitation that can't be sent is left without a message ID. invite returns only
// ownership errors, after which the caller should retry at the next owner.
func (s *Service) invite(ctx context.Context, key string, group account.Group, results []account.MemberResult) error {
	var maxWait time.Duration
	if deadline, ok := ctx.Deadline(); ok {
		maxWait = time.Until(deadline)
	}
	for i := range results {
		invite := results[i].Invite
		if invite == nil {
			continue
		}
		name := invitationName(results[i], group.ID)
		sent, err := s.sender.Send(ctx, account.Message{
			To:         addressOf(results[i]),
			Invitation: &account.Invitation{Group: group.ID, Subject: group.Subject, Code: invite.Code, Expires: invite.Expires},
			Key:        name + ", " + key, BodyHash: sha256.Sum256([]byte(name)), MaxPaceWait: maxWait,
		})
		var rejection *account.RejectedError
		switch {
		case err == nil:
			invite.MessageID = sent.MessageID
		case conn.IsOwnershipError(err):
			return err
		default:
			s.conn.Log.Warn("sending a group invitation failed", "group", group.ID, "err", err)
			if errors.As(err, &rejection) && rejection.Code == conn.CodeRateOverLimit {
				return nil // WhatsApp would reject the others too
			}
		}
	}
	return nil
}

// findInvitations fills in the invitations that an earlier attempt with the same key has sent. The group's data doesn't
// list them.
func (s *Service) findInvitations(ctx context.Context, key, group string, results []account.MemberResult) error {
	for i := range results {
		if results[i].Reason != groupchat.Unknown {
			continue
		}
		sent, ok, err := s.keyed.StoredSend(ctx, invitationName(results[i], group)+", "+key)
		if err != nil {
			return err
		}
		if ok && sent.Acked {
			results[i].Reason, results[i].Invite = groupchat.Privacy, &account.Invite{MessageID: sent.MessageID}
		}
	}
	return nil
}

// invitationName identifies an invitation. Together with the request's key, it forms the invitation's idempotency key.
func invitationName(r account.MemberResult, group string) string {
	return "invite " + addressOf(r) + " to " + group
}

func addressOf(r account.MemberResult) string { return cmp.Or(r.LID, r.Phone) }
