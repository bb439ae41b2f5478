package receive

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waWeb"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
)

// In the phone's history, the delivery status, reactions and votes are fields of their message.

// importedAcks has the statuses that go beyond WhatsApp's server.
var importedAcks = map[waWeb.WebMessageInfo_Status]account.Ack{
	waWeb.WebMessageInfo_DELIVERY_ACK: account.AckDevice,
	waWeb.WebMessageInfo_READ:         account.AckRead,
	waWeb.WebMessageInfo_PLAYED:       account.AckPlayed,
}

// addChanges adds an event for each reaction to an imported message, and for each vote in it. They get the message's place at, so that the
// account's own don't mark later messages as read.
func (im *Import) addChanges(ctx context.Context, m *events.Message, target *payload.Message, at time.Time) error {
	add := func(event string, key *waCommon.MessageKey, unixMilli int64, fill func(*payload.Message)) error {
		change, err := im.client.ParseWebMessage(m.Info.Chat, &waWeb.WebMessageInfo{Key: key})
		if err != nil || key.GetID() == "" {
			return nil
		}

		people := addr.People(ctx, im.client)
		if known, err := im.receiver.hasOtherIdentity(ctx, people, &change.Info); err != nil || known {
			return err
		}

		change.Info.Timestamp = at
		p := im.newPayload(&change.Info, people)
		p.RefersTo = &payload.Reference{ID: target.ID, Sender: &target.From}
		if written := time.UnixMilli(unixMilli); written.After(at) && written.Before(time.Now()) { // by the sender's clock
			p.At = payload.Time(written)
		}
		fill(&p)
		return im.put(ctx, newIncoming(&change.Info, event, &p, nil))
	}

	for _, r := range m.SourceWebMsg.GetReactions() {
		err := add(account.EventReaction, r.GetKey(), r.GetSenderTimestampMS(), func(p *payload.Message) { p.Emoji = new(r.GetText()) })
		if err != nil {
			return err
		}
	}
	if target.Poll == nil {
		return nil
	}

	for _, v := range m.SourceWebMsg.GetPollUpdates() {
		err := add(account.EventVote, v.GetPollUpdateMessageKey(), v.GetSenderTimestampMS(), func(p *payload.Message) {
			p.Vote(v.GetVote().GetSelectedOptions())
			if len(p.Votes) > 0 {
				p.NameVotes(target.Poll.Options)
			}
		})
		if err != nil {
			return err
		}
	}
	return nil
}
