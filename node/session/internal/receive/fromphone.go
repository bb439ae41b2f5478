package receive

import (
	"cmp"
	"context"
	"time"

	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/message"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
)

// This file handles the copies that the account's own phone supplies of messages that couldn't be read.

// lateCopy is the age at which a copy from the phone no longer counts as live. A phone that is online supplies one within seconds.
const lateCopy = time.Minute

// isLateCopy reports whether a message is a copy that the phone has supplied long after it was written.
func isLateCopy(e *events.Message) bool {
	return e.UnavailableRequestID != "" && time.Since(e.Info.Timestamp) > lateCopy
}

// completeCopy adds the sender's name and other address to a copy from the phone, which lacks them. It takes them from the event that the
// copy will replace. It does nothing for other messages, and returns false if the store failed.
func (rc *Receiver) completeCopy(ctx context.Context, people payload.People, e *events.Message) bool {
	if e.UnavailableRequestID == "" {
		return true
	}
	info := &e.Info
	placeholder, ok, err := rc.store.Placeholder(ctx, info.ID, addr.OfChat(people, info.Sender, types.EmptyJID)...)
	if err != nil {
		return rc.conn.Persist(func() error { return err })
	}
	p := message.Parse(placeholder)
	if !ok || p.FromMe {
		return true
	}
	if p.Name != nil {
		info.PushName = cmp.Or(info.PushName, *p.Name)
	}
	switch {
	case info.Sender.Server == types.HiddenUserServer && p.Phone != nil:
		info.SenderAlt = types.NewJID(*p.Phone, types.DefaultUserServer)
	case info.Sender.Server == types.DefaultUserServer && p.LID != nil:
		info.SenderAlt, _ = types.ParseJID(*p.LID) // valid, because a JID was stored
	}
	return true
}
