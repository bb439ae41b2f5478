package receive

import (
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waCommon"
	"go.mau.fi/whatsmeow/proto/waE2E"
	"go.mau.fi/whatsmeow/proto/waWeb"
	"go.mau.fi/whatsmeow/types"
	"go.mau.fi/whatsmeow/types/events"

	"session-manager/node/account"
)

// In the phone's history, receipts, reactions and votes are fields of their message. This file turns them back into what arrives live.

// importedReceipts has the statuses that go beyond WhatsApp's server.
var importedReceipts = map[waWeb.WebMessageInfo_Status]types.ReceiptType{
	waWeb.WebMessageInfo_DELIVERY_ACK: types.ReceiptTypeDelivered,
	waWeb.WebMessageInfo_READ:         types.ReceiptTypeRead,
	waWeb.WebMessageInfo_PLAYED:       types.ReceiptTypePlayed,
}

// receiptsIn returns the receipts for the account's own message, and the highest state among them. The message's status comes last, with
// the time fallback, if it says more than they do.
func receiptsIn(m *events.Message, fallback time.Time) (receipts []*events.Receipt, highest account.Ack) {
	if !m.Info.IsFromMe {
		return nil, 0
	}
	add := func(kind types.ReceiptType, by types.JID, at time.Time) {
		source := types.MessageSource{Chat: m.Info.Chat, Sender: by, IsGroup: m.Info.IsGroup}
		receipts = append(receipts, &events.Receipt{MessageSource: source, MessageIDs: []string{m.Info.ID}, Type: kind, Timestamp: at})
		highest = max(highest, acks[kind])
	}

	for _, r := range m.SourceWebMsg.GetUserReceipt() {
		switch by, err := types.ParseJID(r.GetUserJID()); {
		case err != nil:
		case r.GetPlayedTimestamp() > 0:
			add(types.ReceiptTypePlayed, by, time.Unix(r.GetPlayedTimestamp(), 0))
		case r.GetReadTimestamp() > 0:
			add(types.ReceiptTypeRead, by, time.Unix(r.GetReadTimestamp(), 0))
		case r.GetReceiptTimestamp() > 0:
			add(types.ReceiptTypeDelivered, by, time.Unix(r.GetReceiptTimestamp(), 0))
		}
	}
	if kind, ok := importedReceipts[m.SourceWebMsg.GetStatus()]; ok && acks[kind] > highest {
		add(kind, m.Info.Chat, fallback)
	}
	return receipts, highest
}

// changesIn returns the reactions to a message and the votes in it, each as a message of its own.
func changesIn(client *whatsmeow.Client, m *events.Message) (changes []*events.Message) {
	target := &waCommon.MessageKey{ID: &m.Info.ID, Participant: new(m.Info.Sender.String())}
	add := func(unixMilli int64, source *waWeb.WebMessageInfo) {
		change, err := client.ParseWebMessage(m.Info.Chat, source)
		if err != nil || change.Info.ID == "" {
			return
		}

		change.Info.Timestamp = m.Info.Timestamp
		if written := time.UnixMilli(unixMilli); written.After(m.Info.Timestamp) && written.Before(time.Now()) { // by the sender's clock
			change.Info.Timestamp = written
		}
		changes = append(changes, change)
	}

	for _, r := range m.SourceWebMsg.GetReactions() {
		content := &waE2E.Message{ReactionMessage: &waE2E.ReactionMessage{Key: target, Text: r.Text}}
		add(r.GetSenderTimestampMS(), &waWeb.WebMessageInfo{Key: r.GetKey(), Message: content})
	}
	for _, v := range m.SourceWebMsg.GetPollUpdates() {
		content := &waE2E.Message{PollUpdateMessage: &waE2E.PollUpdateMessage{PollCreationMessageKey: target}}
		add(v.GetSenderTimestampMS(), &waWeb.WebMessageInfo{
			Key: v.GetPollUpdateMessageKey(), Message: content, PollUpdates: []*waWeb.PollUpdate{v},
		})
	}
	return changes
}
