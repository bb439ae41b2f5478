package receive

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow"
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

// storeImportedChanges stores an event for each reaction to an imported message, and for each vote in it. They get the message's place at,
// so that the account's own don't mark later messages as read. It returns false if the store failed.
func (rc *Receiver) storeImportedChanges(
	ctx context.Context, client *whatsmeow.Client, m *events.Message, target *payload.Message, at time.Time,
) bool {
	store := func(event string, key *waCommon.MessageKey, unixMilli int64, fill func(*payload.Message)) bool {
		change, err := client.ParseWebMessage(m.Info.Chat, &waWeb.WebMessageInfo{Key: key})
		if err != nil || key.GetID() == "" {
			return true
		}

		people := addr.People(ctx, client)
		if known, err := rc.hasOtherIdentity(ctx, people, &change.Info); err != nil || known {
			return err == nil
		}

		change.Info.Timestamp = at
		p := payload.NewMessage(&change.Info, people, true)
		p.History = true
		p.RefersTo = &payload.Reference{ID: target.ID, Sender: &target.From}
		if written := time.UnixMilli(unixMilli); written.After(at) && written.Before(time.Now()) { // by the sender's clock
			p.At = payload.Time(written)
		}
		fill(&p)
		return rc.put(ctx, &change.Info, event, &p, nil)
	}

	ok := true
	for _, r := range m.SourceWebMsg.GetReactions() {
		ok = ok && store(account.EventReaction, r.GetKey(), r.GetSenderTimestampMS(), func(p *payload.Message) { p.Emoji = new(r.GetText()) })
	}
	if target.Poll == nil {
		return ok
	}

	for _, v := range m.SourceWebMsg.GetPollUpdates() {
		ok = ok && store(account.EventVote, v.GetPollUpdateMessageKey(), v.GetSenderTimestampMS(), func(p *payload.Message) {
			p.Vote(v.GetVote().GetSelectedOptions())
			if len(p.Votes) > 0 {
				p.NameVotes(target.Poll.Options)
			}
		})
	}
	return ok
}
