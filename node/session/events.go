package session

import (
	"context"
	"fmt"
	"log/slog"
	"runtime/debug"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waWa6"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/receive"
)

// newClient returns a client for a device that passes its events to the session.
func (s *Session) newClient(device *wastore.Device) (client *whatsmeow.Client) {
	client, s.closing = s.conn.NewClient(device, conn.Hooks{
		Event:  s.handle,
		Stanza: s.sender.InspectStanza,
		GroupsOutdated: func() {
			s.groups.InvalidateList()
			s.rosters.Reset()
		},
		DeviceSaved:  s.rename,
		LoginPayload: func() *waWa6.ClientPayload { return s.clientPayload(device) },
	})
	return client
}

// handle handles an event on one of whatsmeow's goroutines. If it returns false, whatsmeow doesn't acknowledge the
// message, and WhatsApp delivers it again.
func (s *Session) handle(client *whatsmeow.Client, event any) (ok bool) {
	defer func() {
		if r := recover(); r != nil {
			s.engine.metrics.Panics.Inc()
			s.conn.LogLimiter.Log(s.conn.Log, slog.LevelError, "panic in an event handler, it is kept within this cliente",
				fmt.Errorf("%v", r), "stack", string(debug.Stack()))
			ok = false
		}
	}()
	link, current := s.conn.ContextOf(client)
	if !current {
		return false
	}
	switch e := event.(type) {
	case *events.Message:
		if addr.IsPublic(e.Info.Chat) {
			return true
		}
		if chunk := e.Message.GetProtocolMessage().GetHistorySyncNotification(); chunk != nil && e.Info.IsFromMe {
			return s.history.HandleNotification(link, &e.Info, chunk)
		}
		return s.receiver.HandleMessage(link, client, e)
	case *events.UndecryptableMessage:
		return addr.IsPublic(e.Info.Chat) || s.receiver.HandleUndecryptable(link, client, e)
	case *events.Receipt:
		s.receiver.HandleReceipt(link, client, e)
	case *events.OfflineSyncPreview:
		s.conn.CatchingUp.Store(true)
	case *events.OfflineSyncCompleted:
		s.conn.CatchingUp.Store(false)
		s.calls.HandleCaughtUp(link, client)
	case *events.Connected:
		s.presence.Announce(link, client)
		s.presence.Subscribe(link, client)
		s.conn.Post(event)
		s.history.Resume()
		s.contacts.ScheduleSync(link, client)
	case *events.PairPasskeyRequest, *events.PairPasskeyConfirmation, *events.PairPasskeyError,
		*events.QR, *events.PairSuccess, *events.PairError, *events.ManualLoginReconnect,
		*events.Disconnected, *events.LoggedOut, *events.StreamReplaced,
		*events.TemporaryBan, *events.ClientOutdated, *events.ConnectFailure, *events.StreamError,
		*events.CATRefreshError:
		s.conn.Post(event)
	default:
		return s.handleNotification(link, client, event)
	}
	return true
}

// named is the event that the account's name has changed.
type named string

// rename copies the account's name from the device when whatsmeow saves it. Other goroutines must not read it there.
func (s *Session) rename(client *whatsmeow.Client, name string) {
	if link, changed := s.conn.SetName(client, name); changed {
		s.presence.Announce(link, client)
		s.sender.NameAnnounced() // if the connection has ended instead, the next login announces it
		s.presence.Subscribe(link, client)
		s.conn.Post(named(name))
	}
}

// handleNotification handles events other than messages: it stores them before they are acknowledged, and announces those that
// aren't kept. It returns false if WhatsApp must deliver the event again.
func (s *Session) handleNotification(link context.Context, client *whatsmeow.Client, event any) bool {
	who := addr.People(link, client)
	var news []payload.Event
	switch e := event.(type) {
	case *events.JoinedGroup:
		s.groups.InvalidateList()
		news = append(news, payload.Joined(e, who, time.Now()))
	case *events.GroupInfo:
		s.groups.InvalidateList()
		if !s.rosters.HandleChange(link, e) {
			return false
		}
		news = payload.Changed(e, who)
	case *events.CallOffer:
		_, video := e.Data.GetOptionalChildByTag("video")
		return s.calls.HandleOffer(link, client, e.BasicCallMeta, video, who)
	case *events.CallOfferNotice:
		return s.calls.HandleOffer(link, client, e.BasicCallMeta, e.Media == "video", who)
	case *events.CallTerminate:
		return s.calls.HandleEnd(link, e.BasicCallMeta, receive.ParseCallEnd(e.Reason), who)
	case *events.CallAccept: // another member of a group call says so, too
		return !s.conn.IsOwn(e.From) || s.calls.HandleEnd(link, e.BasicCallMeta, payload.CallAnswered, who)
	case *events.CallReject:
		return !s.conn.IsOwn(e.From) || s.calls.HandleEnd(link, e.BasicCallMeta, payload.CallRejected, who)
	case *events.NotifyAccountReachoutTimelock:
		return s.limits.HandleLock(link, e)
	case *events.Picture:
		s.contacts.HandlePictureChange(link, client, e)
	case *events.AppStateSyncError:
		s.contacts.RepairAppState(link, client, e)
	case *events.MediaRetry:
		s.media.HandleReupload(e)
	case *events.ChatPresence:
		s.stores.Events.Announce(account.EventPresence, payload.Typing(e, who))
	case *events.Presence:
		s.stores.Events.Announce(account.EventPresence, payload.Online(e, who))
	}
	for _, one := range news {
		if !s.conn.Persist(func() error { return s.stores.Events.Put(link, one.Name, one.At, one.Payload) }) {
			return false
		}
	}
	return true
}
