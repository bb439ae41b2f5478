package session

import (
	"bytes"
	"cmp"
	"context"

	"go.mau.fi/whatsmeow/proto/waCompanionReg"
	wastore "go.mau.fi/whatsmeow/store"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
)

// ReadSettings reloads the account's settings after a change. Presence settings apply immediately, the proxy applies
// from the next connection, and the device's properties from the next QR code, which replaces one that is showing. An account whose
// previous proxy failed reconnects immediately.
func (s *Session) ReadSettings(ctx context.Context) error {
	before := s.stores.Settings.Settings()
	settings, err := s.stores.Settings.ReadSettings(ctx)
	if err != nil {
		return err
	}
	s.presence.ApplySettings()
	s.operator.retryWithNewProxy()
	if !bytes.Equal(deviceProps(before), deviceProps(settings)) {
		if err := s.operator.restartPairing(ctx); err != nil {
			return err
		}
	}
	if before.MarkRead && !settings.MarkRead { // automatic receipts store no mark, which would take a second commit for each message
		return s.stores.Chats.MarkAllRead(ctx)
	}
	return nil
}

// fullSyncDays is how far back a full import asks for messages. The phone may apply a lower limit.
const fullSyncDays = 3650

// deviceProps returns the encoded properties that the device sends during pairing, or nil if the settings don't
// override the defaults.
func deviceProps(settings account.Settings) []byte {
	if settings.DeviceName == "" && settings.History != account.HistoryFull {
		return nil
	}

	props := proto.Clone(wastore.DeviceProps).(*waCompanionReg.DeviceProps)
	props.Os = new(cmp.Or(settings.DeviceName, props.GetOs()))
	if settings.History == account.HistoryFull {
		props.RequireFullSync = new(true)
		props.HistorySyncConfig.FullSyncDaysLimit = new(uint32(fullSyncDays))
		props.HistorySyncConfig.FullSyncSizeMbLimit = props.HistorySyncConfig.StorageQuotaMb
	}

	encoded, err := proto.Marshal(props)
	if err != nil {
		return nil // only for invalid UTF-8, which settings never contain
	}
	return encoded
}
