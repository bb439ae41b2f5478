package send

import (
	"context"
	"slices"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/resolve"
)

// buildPin builds the message that pins or unpins the message with a key.
func (b *builder) buildPin(
	ctx context.Context, client *whatsmeow.Client, to types.JID, key *waCommon.MessageKey, c *account.Change,
) (*waE2E.Message, error) {
	if to.Server == types.GroupServer {
		if err := b.checkMayPin(ctx, client, to); err != nil {
			return nil, err
		}
	}
	kind := waE2E.PinInChatMessage_PIN_FOR_ALL
	if c.Kind == account.Unpin {
		kind = waE2E.PinInChatMessage_UNPIN_FOR_ALL
	}
	return &waE2E.Message{
		PinInChatMessage:   &waE2E.PinInChatMessage{Key: key, Type: &kind, SenderTimestampMS: new(time.Now().UnixMilli())},
		MessageContextInfo: &waE2E.MessageContextInfo{MessageAddOnDurationInSecs: new(uint32(c.Seconds))},
	}, nil
}

// checkMayPin queries a group, and returns ErrNotAdmin if only admins may edit its info and the account isn't one. That setting also
// governs pins.
func (b *builder) checkMayPin(ctx context.Context, client *whatsmeow.Client, group types.JID) error {
	ctx, cancel := context.WithTimeout(ctx, b.conn.Node.QueryTimeout.Or(conn.QueryTimeout))
	defer cancel()
	return b.conn.SafeCall(func() error {
		info, err := client.GetGroupInfo(ctx, group)
		if err != nil {
			return resolve.GroupError(err)
		}
		own := b.conn.Current().Own
		isOwnAdmin := func(p types.GroupParticipant) bool { return (p.IsAdmin || p.IsSuperAdmin) && addr.IsOneOf(p, own) }
		if info.IsLocked && !slices.ContainsFunc(info.Participants, isOwnAdmin) {
			return account.ErrNotAdmin
		}
		return nil
	})
}
