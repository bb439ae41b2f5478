package session

import (
	"context"
	"fmt"
	"log/slog"
	"runtime/debug"
	"time"

	"go.mau.fi/whatsmeow"
	waBinary "go.mau.fi/whatsmeow/binary"
	"go.mau.fi/whatsmeow/proto/waWa6"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/appsync"
	"session-manager/node/session/internal/chatstate"
	"session-manager/node/session/internal/conn"
	"session-manager/node/session/internal/profile"
	"session-manager/node/session/internal/receive"
)

// newClient returns a whatsmeow client for device that passes its events to the session.
func (s *Session) newClient(device *wastore.Device) (client *whatsmeow.Client) {
	client, s.closeReason = s.conn.NewClient(device, conn.Hooks{
		Event: s.handleEvent,
		Stanza: func(stanza *waBinary.Node) {
			s.sender.InspectStanza(stanza)
			s.appSync.InspectStanza(stanza)
		},
		GroupsOutdated: func() {
			s.groups.InvalidateList()
			s.rosters.Reset()
			s.subjects.MarkOutdated()
		},
		WaitForReceipts: s.receiver.WaitForReceipts,
		DeviceSaved:     s.onDeviceSaved,
		AllowLink:       s.pairer.allowLink,
		AllowResend:     s.allowResend,
		LoginPayload:    func() *waWa6.ClientPayload { return s.clientPayload(device) },
	})
	return client
}

// handleEvent handles an event on one of whatsmeow's goroutines. If it returns false, whatsmeow doesn't acknowledge the
// message, and WhatsApp redelivers it.
func (s *Session) handleEvent(client *whatsmeow.Client, event any) (ok bool) {
	defer func() {
		if r := recover(); r != nil {
			s.engine.metrics.Panics.Inc()
			s.conn.LogLimiter.Log(s.conn.Log, slog.LevelError, "recovered from a panic in an event handler",
				fmt.Errorf("%v", r), "stack", string(debug.Stack()))
			ok = false
		}
	}()
	connCtx, current := s.conn.ContextOf(client)
	if !current {
		return false
	}
	s.notePhone(event)
	switch e := event.(type) {
	case *events.Message:
		defer func() { s.conn.Unhandled.CompareAndSwap(false, !ok) }()
		if s.conn.Discards(e.Info.Chat) {
			s.announcePost(e)
			return true
		}
		if chunk := e.Message.GetProtocolMessage().GetHistorySyncNotification(); chunk != nil && e.Info.IsFromMe {
			return s.history.HandleNotification(connCtx, &e.Info, chunk)
		}
		return s.appSync.HandleMessage(connCtx, client, e) && s.receiver.HandleMessage(connCtx, client, e)
	case *events.UndecryptableMessage:
		return s.conn.Discards(e.Info.Chat) || s.receiver.HandleUndecryptable(connCtx, client, e)
	case *events.Receipt:
		if e.Chat == types.StatusBroadcastJID && !s.stories().HandleReceipt(connCtx, client, e) {
			return false
		}
		return s.receiver.HandleReceipt(connCtx, client, e)
	case *events.OfflineSyncCompleted:
		s.conn.Offline.End()
		s.calls.HandleCaughtUp(connCtx, client)
		s.contacts.HandleCaughtUp(connCtx)
	case *events.Connected:
		s.limits.HandleLogin(connCtx)
		s.presence.Announce(connCtx, client)
		s.presence.Subscribe(connCtx, client)
		s.conn.Post(event)
		s.history.Resume()
		s.appSync.ScheduleSync(connCtx, client)
	case *events.PairPasskeyRequest, *events.PairPasskeyConfirmation, *events.PairPasskeyError,
		*events.QR, *events.PairSuccess, *events.PairError,
		*events.Disconnected, *events.LoggedOut, *events.StreamReplaced,
		*events.TemporaryBan, *events.ClientOutdated, *events.ConnectFailure, *events.StreamError,
		*events.CATRefreshError:
		s.conn.Post(event)
	default:
		return s.handleNotification(connCtx, client, event)
	}
	return true
}

// reportChange returns the events for a change of the account's app state.
func (s *Session) reportChange(ctx context.Context, client *whatsmeow.Client, change appsync.Change) (reported []payload.Event) {
	reported = append(reported, profile.Report(ctx, client, change)...)
	reported = append(reported, chatstate.Report(ctx, client, change)...)
	return reported
}

// nameChanged is the event for a change of the account's name.
type nameChanged string

// onDeviceSaved copies the account's name when whatsmeow saves the device, because other goroutines must not read the
// device's field.
func (s *Session) onDeviceSaved(client *whatsmeow.Client, name string) {
	if connCtx, changed := s.conn.SetName(client, name); changed {
		s.presence.Announce(connCtx, client)
		s.sender.NameAnnounced() // if the connection has ended, the next login announces the name
		s.presence.Subscribe(connCtx, client)
		s.conn.Post(nameChanged(name))
	}
}

// handleNotification handles events other than messages. It stores durable events before they are acknowledged, and
// broadcasts transient ones. It returns false if WhatsApp must redeliver the event.
func (s *Session) handleNotification(connCtx context.Context, client *whatsmeow.Client, event any) bool {
	people := addr.People(connCtx, client)
	var toStore []payload.Event
	switch e := event.(type) {
	case *events.JoinedGroup:
		s.groups.InvalidateList()
		if !s.subjects.HandleChange(connCtx, e.JID, e.Name) {
			return false
		}
		toStore = append(toStore, payload.Joined(e, people, time.Now()))
	case *events.GroupInfo:
		s.groups.InvalidateList()
		if !s.rosters.HandleChange(connCtx, e) || e.Name != nil && !s.subjects.HandleChange(connCtx, e.JID, e.Name.Name) {
			return false
		}
		toStore = payload.Changed(e, people)
	case *events.CallOffer:
		_, video := e.Data.GetOptionalChildByTag("video")
		return s.calls.HandleOffer(connCtx, client, e.BasicCallMeta, video, people)
	case *events.CallOfferNotice:
		return s.calls.HandleOffer(connCtx, client, e.BasicCallMeta, e.Media == "video", people)
	case *events.CallTerminate:
		return s.calls.HandleEnd(connCtx, e.BasicCallMeta, receive.ParseCallEnd(e.Reason), people)
	case *events.CallAccept: // also sent when another member accepts a group call
		return !s.conn.IsOwn(e.From) || s.calls.HandleEnd(connCtx, e.BasicCallMeta, payload.CallAnswered, people)
	case *events.CallReject:
		return !s.conn.IsOwn(e.From) || receive.KeepsRinging(e) || s.calls.HandleEnd(connCtx, e.BasicCallMeta, payload.CallRejected, people)
	case *events.NotifyAccountReachoutTimelock:
		return s.limits.HandleLock(connCtx, e)
	case *events.Picture:
		s.contacts.HandlePictureChange(connCtx, client, e)
		return s.profile().HandlePicture(connCtx, e)
	case *events.PrivacySettings:
		return s.profile().HandlePrivacy(connCtx, client, e)
	case *events.MarkChatAsRead:
		s.handleChatMark(connCtx, people, e)
	case *events.ClearChat:
		s.dismissChat(connCtx, people, e.JID, e.Action.GetMessageRange(), e.Timestamp)
	case *events.DeleteChat:
		s.dismissChat(connCtx, people, e.JID, e.Action.GetMessageRange(), e.Timestamp)
	case *events.Blocklist:
		for _, change := range e.Changes {
			if change.Action == events.BlocklistChangeActionBlock && !s.dismissChat(connCtx, people, change.JID, nil, time.Now()) {
				return false
			}
		}
	case *events.AppStateSyncComplete:
		s.chatState().HandleFullSync(connCtx, client, e)
	case *events.AppStateSyncError:
		s.appSync.RepairBuiltin(connCtx, client, e)
	case *events.MediaRetry:
		s.media.HandleReupload(e)
	case *events.ChatPresence:
		s.stores.Events.Announce(account.EventPresence, payload.Typing(e, people))
	case *events.Presence:
		s.stores.Events.Announce(account.EventPresence, payload.Online(e, people))
	}
	for _, item := range toStore {
		if !s.conn.Persist(func() error { return s.stores.Events.Put(connCtx, item.Name, item.At, item.Payload) }) {
			return false
		}
	}
	return true
}
