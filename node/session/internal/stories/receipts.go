package stories

import (
	"context"
	"slices"
	"strings"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
)

// idPrefix begins every ID from keyed.MessageID. The statuses of phones have other IDs, so their receipts need no query.
const idPrefix = "3EB0"

// HandleReceipt stores story.viewed when a recipient has opened a status that was posted through the API. It returns false if WhatsApp must
// deliver the receipt again.
func (s *Service) HandleReceipt(connCtx context.Context, client *whatsmeow.Client, e *events.Receipt) bool {
	if e.Type != types.ReceiptTypeRead {
		return true
	}
	people := addr.People(connCtx, client)
	for _, id := range e.MessageIDs {
		if !strings.HasPrefix(id, idPrefix) || !account.IsMessageID(id) {
			continue
		}
		story, err := s.cfg.Store.Story(connCtx, storyKey(client, id))
		if err == nil && !isRecipient(story, people, e.Sender) {
			continue
		}
		stored := s.conn.Persist(func() error {
			if err != nil {
				return err
			}
			return s.cfg.Events.Put(connCtx, account.EventStoryViewed, e.Timestamp, payload.StoryViewed(id, e.Sender, e.SenderAlt, people))
		})
		if !stored {
			return false
		}
	}
	return true
}

// AllowResend reports whether whatsmeow may respond to a retry receipt for m, which is a status or its deletion. whatsmeow itself would
// send it to anyone who knows its ID.
func (s *Service) AllowResend(client *whatsmeow.Client, e *events.Receipt, id types.MessageID, m *waE2E.Message) bool {
	m.SenderKeyDistributionMessage = nil // the current key belongs to the latest status, which may have other recipients
	revoke := m.GetProtocolMessage()
	if revoke != nil {
		id = revoke.GetKey().GetID()
	}
	ctx := s.conn.Context()
	story, err := s.cfg.Store.Story(ctx, storyKey(client, id))
	if err != nil || !story.Found || story.Deleted && revoke == nil {
		return false
	}
	return s.conn.IsOwn(e.Sender) || isRecipient(story, addr.People(ctx, client), e.Sender)
}

// isRecipient reports whether a device belongs to someone to whom a status was sent.
func isRecipient(story account.StoredStory, people payload.People, device types.JID) bool {
	const byNumber = false
	return slices.Contains(story.LIDs, addr.Convert(people, device.ToNonAD(), byNumber).String())
}
