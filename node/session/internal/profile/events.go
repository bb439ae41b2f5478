package profile

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/appstate"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/appsync"
)

// EventStore stores an account's events.
type EventStore interface {
	// Put stores an event. Storing it again with the same time and payload has no effect.
	Put(ctx context.Context, name string, at time.Time, payload []byte) error
}

// Report is the appsync.Reporter for the account's name.
func Report(_ context.Context, _ *whatsmeow.Client, c appsync.Change) []payload.Event {
	name := c.Value.GetPushNameSetting().GetName()
	if len(c.Index) == 0 || c.Index[0] != appstate.IndexSettingPushName || name == c.Old.GetPushNameSetting().GetName() {
		return nil
	}
	at := time.Now()
	if ms := c.Value.GetTimestamp(); ms > 0 { // makes a repeated report the same event
		at = time.UnixMilli(ms)
	}
	return []payload.Event{payload.OwnNameChanged(name, at)}
}

// HandlePicture stores an event if the picture that has changed is the account's own. It returns false if the store failed.
func (s Service) HandlePicture(connCtx context.Context, e *events.Picture) bool {
	return e.JID.Server == types.GroupServer || !s.Conn.IsOwn(e.JID) || s.reportPicture(connCtx)
}

// HandlePrivacy stores an event for settings that another device has changed. It returns false if the store failed.
func (s Service) HandlePrivacy(connCtx context.Context, client *whatsmeow.Client, e *events.PrivacySettings) bool {
	settings, err := client.TryFetchPrivacySettings(connCtx, false) // whatsmeow leaves e.NewSettings empty, but has just cached them
	if err != nil {
		return false
	}
	changed := map[types.PrivacySettingType]bool{
		types.PrivacySettingTypeLastSeen: e.LastSeenChanged, types.PrivacySettingTypeOnline: e.OnlineChanged,
		types.PrivacySettingTypeProfile: e.ProfileChanged, types.PrivacySettingTypeStatus: e.StatusChanged,
		types.PrivacySettingTypeReadReceipts: e.ReadReceiptsChanged, types.PrivacySettingTypeGroupAdd: e.GroupAddChanged,
		types.PrivacySettingTypeCallAdd: e.CallAddChanged, types.PrivacySettingTypeMessages: e.MessagesChanged,
	}
	return s.reportPrivacy(connCtx, privacyOf(settings, func(category types.PrivacySettingType) bool { return changed[category] }))
}

// reportPicture uses the node's time, because WhatsApp's is in seconds, and two changes within one would count as the same event.
func (s Service) reportPicture(ctx context.Context) bool {
	return s.put(ctx, payload.OwnPictureChanged(time.Now()))
}

func (s Service) reportPrivacy(ctx context.Context, changed account.Privacy) bool {
	return len(changed) == 0 || s.put(ctx, payload.PrivacyChanged(changed, time.Now()))
}

// put stores an event. Commands ignore its result, because their change has been applied either way.
func (s Service) put(ctx context.Context, e payload.Event) bool {
	return s.Conn.Persist(func() error { return s.Events.Put(ctx, e.Name, e.At, e.Payload) })
}
