package session

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waCompanionReg"
	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"
	"google.golang.org/protobuf/proto"

	"session-manager/node/account"
	"session-manager/node/session/internal/lifecycle"
)

// ReadSettings has the session read its settings again: somebody has changed them. The proxy counts from the next connection on, and the
// device's name from the next pairing on; presence at once. An account that did not get to WhatsApp by its former proxy tries
// again at once.
func (s *Session) ReadSettings(ctx context.Context) error {
	if _, err := s.stores.Settings.ReadSettings(ctx); err != nil {
		return err
	}
	s.heedPresence()
	select {
	case s.ordering <- struct{}{}:
		defer func() { <-s.ordering }()
	default:
		return nil // an order is being carried out, which sees to it
	}
	if now := s.peek(); now.LastError.Code == account.CodeProxy && !now.Stopped && s.hasNewProxy() {
		s.step(lifecycle.Restart{Anew: true})
	}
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

// markRead tells the sender that a message was read, where the account's settings want that.
func (s *Session) markRead(ctx context.Context, client *whatsmeow.Client, info *types.MessageInfo) {
	if !s.stores.Settings.Settings().MarkRead || info.IsFromMe {
		return
	}
	if err := client.MarkRead(ctx, []types.MessageID{info.ID}, time.Now(), info.Chat, info.Sender); err != nil {
		s.log.Warn("a message was not marked as read", "err", err)
	}
}
