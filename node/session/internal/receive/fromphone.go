package receive

import (
	"cmp"
	"context"
	"encoding/json"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
)

// This file handles the messages that come from the account's own phone instead of their senders: history, and copies of messages that
// couldn't be read.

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
	var p payload.Message
	if !ok || json.Unmarshal(placeholder.Payload, &p) != nil || p.FromMe {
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

// StoreHistorical stores the event of a message from the account's history, and returns the event's name, or "" if the message has none. at
// becomes the event's time, which places the message in its chat. ok is false if the store failed.
func (rc *Receiver) StoreHistorical(
	ctx context.Context, client *whatsmeow.Client, m *events.Message, at time.Time,
) (event string, ok bool) {
	people := addr.People(ctx, client)
	people.BaseURL = rc.conn.Node.PublicURL
	p := payload.NewMessage(&m.Info, people, true)
	p.History = true
	if p.FromMe {
		p.HistoryAck = importedAcks[m.SourceWebMsg.GetStatus()]
		p.Broadcast = m.SourceWebMsg.GetBroadcast()
	}

	if event, ok = rc.describe(ctx, client, people, m, payload.ClassifyEvent(m), &p); !ok || event == "" {
		return event, ok
	}
	if known, err := rc.hasOtherIdentity(ctx, people, &m.Info); err != nil || known {
		return event, err == nil && rc.storeImportedChanges(ctx, client, m, &p, at)
	}

	raw, _ := storedForm(m.Message) // never fails, as in HandleMessage
	placed := m.Info
	placed.Timestamp = at
	ok = rc.media.RecordReceived(ctx, &m.Info, &p) && rc.put(ctx, &placed, event, &p, raw)
	return event, ok && rc.storeImportedChanges(ctx, client, m, &p, at)
}

// hasOtherIdentity reports whether a message is stored in a form that the store wouldn't recognize as a duplicate: as sent through the API,
// or as the notice of a view-once message.
func (rc *Receiver) hasOtherIdentity(ctx context.Context, people payload.People, info *types.MessageInfo) (bool, error) {
	if info.IsFromMe {
		if sent, err := rc.store.EventsWithID(ctx, info.ID); err != nil || len(sent) > 0 {
			return err == nil, err
		}
	}
	placeholder, ok, err := rc.store.Placeholder(ctx, info.ID, addr.OfChat(people, info.Sender, types.EmptyJID)...)
	return ok && placeholder.Name != account.EventUndecryptable, err
}
