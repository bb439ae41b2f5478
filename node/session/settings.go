package session

import (
	"context"

	"go.mau.fi/whatsmeow/proto/waCompanionReg"
	wastore "go.mau.fi/whatsmeow/store"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
)

// ReadSettings has the session read its settings again: somebody has changed them. The proxy counts from the next connection on, and the
// device's name from the next pairing on; presence at once. An account that did not get to WhatsApp by its former proxy tries
// again at once.
func (s *Session) ReadSettings(ctx context.Context) error {
	if _, err := s.stores.Settings.ReadSettings(ctx); err != nil {
		return err
	}
	s.presence.ApplySettings()
	s.operator.retryWithNewProxy()
	return nil
}

// props returns what a device says of itself at its pairing, with the account's own settings; nil where these say nothing of it.
func props(set account.Settings) []byte {
	if set.DeviceName == "" {
		return nil
	}
	own := proto.Clone(wastore.DeviceProps).(*waCompanionReg.DeviceProps)
	own.Os = &set.DeviceName
	text, err := proto.Marshal(own)
	if err != nil {
		return nil // a name that is not UTF-8, which no setting is
	}
	return text
}
