package session

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/lifecycle"
)

// activeConnection implements activity.Connection.
type activeConnection struct {
	session *Session
	ctx     context.Context
	client  *whatsmeow.Client
}

func (c activeConnection) Snapshot() account.Snapshot { return c.session.state.peek() }

func (c activeConnection) Record(e lifecycle.Event) { c.session.state.step(e) }

func (c activeConnection) GoOnline() bool { return c.session.presence.GoOnline(c.ctx, c.client) }

func (c activeConnection) RestorePresence() { c.session.presence.Restore(c.ctx, c.client) }

func (c activeConnection) ReportPhone(offline bool, seenAt time.Time) bool {
	return c.session.stores.Events.Put(c.ctx, account.EventPhone, time.Now(), payload.PhoneState(offline, seenAt)) == nil
}

// PingPhone requests an app state key that the device already has. A request that fails on a live connection counts as unanswered,
// because a needless warning does less harm than a missing one.
func (c activeConnection) PingPhone() bool {
	if c.session.sender.Lock(c.ctx) != nil {
		return false
	}
	defer c.session.sender.Unlock()

	err := c.session.conn.RunQuery(c.ctx, requestLatestKey)
	if err != nil {
		c.session.conn.Log.Warn("pinging the phone failed", "err", err)
	}
	return c.ctx.Err() == nil
}

func requestLatestKey(ctx context.Context, client *whatsmeow.Client) error {
	id, err := client.Store.AppStateKeys.GetLatestAppStateSyncKeyID(ctx)
	if err != nil {
		return err
	}

	request := new(waE2E.AppStateSyncKeyRequest)
	if id != nil { // the phone sends a receipt for an empty request too
		request.KeyIDs = []*waE2E.AppStateSyncKeyId{{KeyID: id}}
	}
	_, err = client.SendPeerMessage(ctx, &waE2E.Message{ProtocolMessage: &waE2E.ProtocolMessage{
		Type: waE2E.ProtocolMessage_APP_STATE_SYNC_KEY_REQUEST.Enum(), AppStateSyncKeyRequest: request,
	}})
	return err
}

// phoneReturned is the event for a sign of life from a phone that was reported as offline.
type phoneReturned struct{}

// notePhone records an event of whatsmeow as a sign of life if it comes from the account's phone.
func (s *Session) notePhone(event any) {
	var source *types.MessageSource
	var at time.Time
	switch e := event.(type) {
	case *events.Message:
		source = &e.Info.MessageSource
		at = e.Info.Timestamp
	case *events.Receipt:
		source = &e.MessageSource
		at = e.Timestamp
	}
	if source == nil || !source.IsFromMe || source.Sender.Device != 0 {
		return
	}

	s.state.step(lifecycle.PhoneSeen{At: at})
	if s.state.peek().Activity.PhoneOffline {
		s.conn.TryPost(phoneReturned{})
	}
}
