package session

import (
	"context"

	"go.mau.fi/whatsmeow/proto/waCompanionReg"
	wastore "go.mau.fi/whatsmeow/store"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
)

// ReadSettings reloads the account's settings after a change. Presence settings apply immediately, the proxy applies
// from the next connection, and the device name from the next pairing. An account whose previous proxy failed
// reconnects immediately.
func (s *Session) ReadSettings(ctx context.Context) error {
	before := s.stores.Settings.Settings()
	settings, err := s.stores.Settings.ReadSettings(ctx)
	if err != nil {
		return err
	}
	s.presence.ApplySettings()
	s.operator.retryWithNewProxy()
	if before.MarkRead && !settings.MarkRead { // automatic receipts store no mark, which would take a second commit for each message
		return s.stores.Chats.MarkAllRead(ctx)
	}
	return nil
}

// deviceProps returns the encoded properties that the device sends during pairing, or nil if the settings don't
// override the defaults.
func deviceProps(settings account.Settings) []byte {
	if settings.DeviceName == "" {
		return nil
	}
	props := proto.Clone(wastore.DeviceProps).(*waCompanionReg.DeviceProps)
	props.Os = &settings.DeviceName
	encoded, err := proto.Marshal(props)
	if err != nil {
		return nil // only for invalid UTF-8, which settings never contain
	}
	return encoded
}
