package chatstate

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waSyncAction"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/message"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/send"
)

// A patch that archives, marks, clears or deletes a chat names the messages that its author knew about. Devices leave newer ones alone, so
// a message that arrives at the same moment is neither deleted nor marked as read.

// MessageStore reads the latest messages of a chat from the chat index.
type MessageStore interface {
	// RecentMessages returns the latest messages of a chat, given by one or two addresses, that are younger than age.
	RecentMessages(ctx context.Context, age time.Duration, chat ...string) ([]account.Event, error)
}

func (s *Service) latestMessages(ctx context.Context, c chat) ([]account.Event, error) {
	return s.Messages.RecentMessages(ctx, send.AnyAge, c.addresses...)
}

// cutoff says where a range of messages ends. It names no person, so it can be stored with a request.
type cutoff struct {
	unix     int64 // the time of the newest message
	sequence int64 // the highest sequence number, which separates the messages of that second from later ones
}

// cutoffOf returns the cutoff that covers these messages. Without any, it is the present, because the phone may have messages that the
// event log doesn't.
func cutoffOf(messages []account.Event) (cut cutoff) {
	if len(messages) == 0 {
		return cutoff{unix: time.Now().Unix()}
	}
	for _, m := range messages { // imported messages are stored after newer ones
		cut = cutoff{max(cut.unix, m.At.Unix()), max(cut.sequence, m.Sequence)}
	}
	return cut
}

// messageRange returns the range up to the cutoff. Its time has a resolution of one second, so it also lists the messages of the last one.
func (cut cutoff) messageRange(c chat, messages []account.Event) *waSyncAction.SyncActionMessageRange {
	covered := &waSyncAction.SyncActionMessageRange{LastMessageTimestamp: &cut.unix}
	for _, m := range message.ParseAll(messages) {
		if m.Entry.At.Unix() != cut.unix || m.Entry.Sequence > cut.sequence {
			continue
		}
		key := &waCommon.MessageKey{RemoteJID: new(c.jid.String()), FromMe: &m.FromMe, ID: &m.ID}
		if author, err := types.ParseJID(m.From); err == nil && m.Group && !m.FromMe {
			key.Participant = new(addr.Convert(c.people, author, false).String())
		}
		covered.Messages = append(covered.Messages, &waSyncAction.SyncActionMessage{Key: key, Timestamp: &cut.unix})
	}
	return covered
}
