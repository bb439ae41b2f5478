package send

import (
	"context"
	"errors"

	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/session/internal/conn"
)

// A number that registers again gets another LID, and nobody is told. WhatsApp rejects a message to the former LID, or acknowledges it with
// the attribute refresh_lid, which whatsmeow ignores.

// The codes with which WhatsApp rejects a message that has no valid recipient.
const (
	codeBadRequest = 400
	codeNotFound   = 404
)

// inspectAck records the ID of a message whose acknowledgement reports a stale LID.
func (s *Sender) inspectAck(n *waBinary.Node) {
	if n.Tag == "ack" && n.Attrs["refresh_lid"] == "true" {
		s.staleLIDMessage.Store(n.AttrGetter().OptionalString("id"))
	}
}

// refreshLID looks the recipient up again if an attempt suggests a stale LID. It reports whether to repeat the message for the new account.
func (d *delivery) refreshLID(ctx context.Context, res attemptResult) (repeat bool) {
	code := conn.MessageErrorCode(res.err)
	hasNoDevice := errors.Is(res.err, account.ErrNoRecipientDevice)
	isFlagged := d.sender.staleLIDMessage.CompareAndSwap(d.send.MessageID, "")
	if d.to.Server == types.GroupServer || res.client == nil || !isFlagged && !hasNoDevice && code != codeBadRequest && code != codeNotFound {
		return false
	}

	number, changed := d.sender.recipients.Refresh(ctx, res.client, d.to)
	isUnsent := !d.maybeSent && (code != 0 || hasNoDevice && !res.stored)
	if !changed || !isUnsent || d.admitNewAccount == nil || !d.admitNewAccount(ctx) {
		return false
	}

	d.to = number
	return true
}

// admitNewAccount reports whether a message may go to the account that has taken over its recipient's number. That may be another person,
// who must not see a part of the former chat.
func (r *Recipient) admitNewAccount(ctx context.Context) bool {
	return r.person.Server == types.DefaultUserServer && r.message.Change == nil && r.message.ReplyTo == nil && r.Check(ctx) == nil
}
