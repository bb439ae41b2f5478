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

// invite sends an invitation to everybody who can only be invited to a group. Under one key a person gets one, however often the request is
// repeated. An invitation that WhatsApp doesn't take stays without a message ID. After an error the next owner is to be asked.
func (s *Service) invite(ctx context.Context, key string, group account.Group, results []account.MemberResult) error {
	var patience time.Duration
	if deadline, ok := ctx.Deadline(); ok {
		patience = time.Until(deadline)
	}
	for i := range results {
		invite := results[i].Invite
		if invite == nil {
			continue
		}
		about := invitationOf(results[i], group.ID)
		sent, err := s.sender.Send(ctx, account.Message{
			To:         addressOf(results[i]),
			Invitation: &account.Invitation{Group: group.ID, Subject: group.Subject, Code: invite.Code, Expires: invite.Expires},
			Key:        about + ", " + key, BodyHash: sha256.Sum256([]byte(about)), Patience: patience,
		})
		var refusal *account.Refusal
		switch {
		case err == nil:
			invite.MessageID = sent.MessageID
		case conn.IsOwnershipError(err):
			return err
		default:
			s.conn.Log.Warn("an invitation to a group was not sent", "group", group.ID, "err", err)
			if errors.As(err, &refusal) && refusal.Code == conn.CodeRateOverLimit {
				return nil // WhatsApp would refuse the others, too
			}
		}
	}
	return nil
}

// findInvitations finds those that an earlier attempt under the same key has sent, as the group has no word of them.
func (s *Service) findInvitations(ctx context.Context, key, group string, results []account.MemberResult) error {
	for i := range results {
		if results[i].Reason != groupchat.Unknown {
			continue
		}
		sent, ok, err := s.store.StoredSend(ctx, invitationOf(results[i], group)+", "+key)
		if err != nil {
			return err
		}
		if ok && sent.Done {
			results[i].Reason, results[i].Invite = groupchat.Privacy, &account.Invite{MessageID: sent.MessageID}
		}
	}
	return nil
}

// invitationOf names an invitation. With the request's key, that is its own key.
func invitationOf(r account.MemberResult, group string) string {
	return "invite " + addressOf(r) + " to " + group
}

func addressOf(r account.MemberResult) string { return cmp.Or(r.LID, r.Phone) }
