package session

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/payload"
)

// notice handles events other than messages: it stores them before they are acknowledged, and announces those that
// aren't kept. It returns false if WhatsApp must deliver the event again.
func (s *Session) notice(link context.Context, client *whatsmeow.Client, event any) bool {
	who := people(link, client)
	var news []payload.Event
	switch e := event.(type) {
	case *events.JoinedGroup:
		s.lister.Changed()
		news = append(news, payload.Joined(e, who, time.Now()))
	case *events.GroupInfo:
		s.lister.Changed()
		if !s.groupChanged(link, e) {
			return false
		}
		news = payload.Changed(e, who)
	case *events.CallOffer:
		_, video := e.Data.GetOptionalChildByTag("video")
		return s.called(link, client, e.BasicCallMeta, video, who)
	case *events.CallOfferNotice:
		return s.called(link, client, e.BasicCallMeta, e.Media == "video", who)
	case *events.CallTerminate:
		return s.callEnded(link, e.BasicCallMeta, endOfCall(e.Reason), who)
	case *events.CallAccept: // another member of a group call says so, too
		return !s.isOwn(e.From) || s.callEnded(link, e.BasicCallMeta, payload.CallAnswered, who)
	case *events.CallReject:
		return !s.isOwn(e.From) || s.callEnded(link, e.BasicCallMeta, payload.CallRejected, who)
	case *events.NotifyAccountReachoutTimelock:
		return s.lockChanged(link, e)
	case *events.Picture:
		s.pictureChanged(link, client, e)
	case *events.AppStateSyncError:
		s.repairAppState(link, client, e)
	case *events.MediaRetry:
		s.uploads.answer(e)
	case *events.ChatPresence:
		s.stores.Events.Announce(account.EventPresence, payload.Typing(e, who))
	case *events.Presence:
		s.stores.Events.Announce(account.EventPresence, payload.Online(e, who))
	}
	for _, one := range news {
		if !s.stored(func() error { return s.stores.Events.Put(link, one.Name, one.At, one.Payload) }) {
			return false
		}
	}
	return true
}
