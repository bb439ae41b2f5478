package groups

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/conn"
)

// queueTime is the part of a request's time that is kept for queueing the invitations that couldn't leave.
const queueTime = 2 * time.Second

// Outbox takes the invitations that can't leave during their request. Package node/store/outbox documents the methods.
type Outbox interface {
	Accept(ctx context.Context, c ownership.Cliente, r account.OutboxRequest) (item account.OutboxItem, replayed bool, err error)
	ItemByKey(ctx context.Context, c ownership.Cliente, key string, hash [32]byte) (account.OutboxItem, error)
}

// newInvitation returns the message, still without content, with which the request with a key invites a person.
func newInvitation(key, group string, person address.Person) account.Message {
	to := cmp.Or(person.LID, person.Phone)
	name := "invite " + to + " to " + group
	return account.Message{
		To: to, Key: name + ", " + key, BodyHash: sha256.Sum256([]byte(name)), Annotations: account.Annotations{Origin: account.OriginAutomatic},
	}
}

// itemKey returns the key of an invitation's outbox item. It is a hash, because keys outlast the deletion of a person's data.
func itemKey(m account.Message) string { return fmt.Sprintf("invite %x", sha256.Sum256([]byte(m.Key))) }

// invite invites each person who can't be added directly. A person gets one invitation per request, however often it is repeated. An
// invitation that can't leave in time goes to the outbox, and one that can never be sent is left without an ID. After an error, the caller
// must repeat the request.
func (s *Service) invite(ctx context.Context, key, apiKey, sentBy string, group account.Group, results []account.MemberResult) error {
	var throttled error // WhatsApp's rate limit, which would reject the remaining invitations too
	for _, r := range results {
		if r.Invite == nil {
			continue
		}
		m := newInvitation(key, group.ID, r.Person)
		m.Invitation = &account.Invitation{Group: group.ID, Subject: group.Subject, Code: r.Invite.Code, Expires: r.Invite.Expires}
		m.SentBy = sentBy

		earlier, err := s.findInvitation(ctx, m)
		if err != nil {
			return conn.UnknownOutcome(err)
		}
		if earlier != nil {
			r.Invite.MessageID = earlier.MessageID
			r.Invite.OutboxID = earlier.OutboxID
			continue
		}

		if err = throttled; err == nil {
			r.Invite.MessageID, err = s.sendInvitation(ctx, m)
		}
		if isThrottled(err) {
			throttled = err
		}
		if mayPassLater(err) {
			r.Invite.OutboxID, err = s.queueInvitation(ctx, m, apiKey)
		}

		if mayBeApplied(err) || errors.Is(err, account.ErrStoreUnavailable) || errors.Is(err, account.ErrNotReady) || ctx.Err() != nil {
			return conn.UnknownOutcome(cmp.Or(err, ctx.Err()))
		}
		if err != nil {
			s.conn.Log.Warn("sending a group invitation failed", "group", group.ID, "err", err)
		}
	}
	return nil
}

// sendInvitation sends an invitation if its turn comes in time, and returns its message ID.
func (s *Service) sendInvitation(ctx context.Context, m account.Message) (string, error) {
	if deadline, ok := ctx.Deadline(); ok {
		var cancel context.CancelFunc
		ctx, cancel = context.WithDeadline(ctx, deadline.Add(-queueTime))
		defer cancel()
		m.MaxPaceWait = time.Until(deadline)
	}

	sent, err := s.sender.Send(ctx, m)
	return sent.MessageID, err
}

// queueInvitation adds an invitation to the outbox until its code expires, and returns the item's ID.
func (s *Service) queueInvitation(ctx context.Context, m account.Message, apiKey string) (string, error) {
	person, err := addr.ParseRecipient(m.To)
	if err != nil {
		return "", err
	}
	addresses, err := s.recipients.Addresses(ctx, person)
	if err != nil {
		return "", err
	}

	m.Key = itemKey(m)
	item, _, err := s.outbox.Accept(ctx, s.conn.Hold.Cliente(), account.OutboxRequest{
		Message: m, Chat: address.Chat(addr.Strings(addresses)).OutboxKey(), ExpiresAt: m.Invitation.Expires, APIKey: apiKey,
	})
	return item.ID, err
}

// findInvitation returns the IDs of an invitation that an earlier attempt has sent or queued, or nil.
func (s *Service) findInvitation(ctx context.Context, m account.Message) (*account.Invite, error) {
	sent, _, err := s.keyed.StoredSend(ctx, m.Key)
	if err != nil {
		return nil, err
	}
	if sent.Acked {
		return &account.Invite{MessageID: sent.MessageID}, nil
	}

	switch item, err := s.outbox.ItemByKey(ctx, s.conn.Hold.Cliente(), itemKey(m), m.BodyHash); {
	case errors.Is(err, account.ErrNoOutboxItem):
		return nil, nil
	case err != nil:
		return nil, err
	default:
		return &account.Invite{OutboxID: item.ID}, nil
	}
}

func isThrottled(err error) bool {
	rejection, ok := errors.AsType[*account.RejectedError](err)
	return ok && rejection.Code == conn.CodeRateOverLimit
}

// mayPassLater reports whether a message wasn't sent for a reason that time removes.
func mayPassLater(err error) bool {
	return errors.As(err, new(*account.PacedError)) || errors.As(err, new(*account.NewChatError)) || isThrottled(err) ||
		errors.Is(err, account.ErrBusy) || errors.Is(err, account.ErrNoResponse)
}
