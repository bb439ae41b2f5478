package history

import (
	"context"
	"time"

	"go.mau.fi/whatsmeow"
	"go.mau.fi/whatsmeow/proto/waHistorySync"
	"go.mau.fi/whatsmeow/proto/waWeb"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/message"
	"session-manager/node/payload"
	"session-manager/node/session/internal/addr"
	"session-manager/node/session/internal/receive"
)

// EventStore stores events that don't belong to a message.
type EventStore interface {
	// Put stores an event. Storing it again with the same time and payload has no effect.
	Put(ctx context.Context, event string, at time.Time, payload []byte) error
	// PutWith runs change in a transaction, which also stores an event for each payload that it returns. change may run more than once.
	PutWith(ctx context.Context, event string, change func(ctx context.Context) (payloads [][]byte, err error)) error
}

// answer collects the content of a chunk that answers a request for history.
type answer struct {
	record
	event        payload.ChatHistory
	messages     messageHeap
	phoneHasMore bool
}

// expect returns the answer to fill for the request with an ID. It returns nil if there is no such request, or if its chat has been
// erased or has expired.
func (r *Requester) expect(ctx context.Context, id string) (*answer, error) {
	request, ok, err := r.records.get(ctx, id)
	if !ok {
		return nil, err
	}
	event, ok, err := r.log.EventAt(ctx, request.Message)
	m := message.Parse(event)
	if !ok || m.Chat == "" {
		return nil, err
	}
	a := &answer{record: request, event: payload.ChatHistory{ID: id, Chat: m.Chat}}
	a.messages = messageHeap{limit: recentLimit, cutoffs: make(cutoffs)}
	if !m.Group {
		a.event.Person = m.Person
	}
	return a, nil
}

// collect makes a visitor pass the requested chat to a and keywords. Other chats are ignored.
func (a *answer) collect(ctx context.Context, client *whatsmeow.Client, visitor *Visitor, keywords *receive.ImportedKeywords) {
	people := addr.People(ctx, client)
	isRequested := func(chat types.JID) bool {
		return a.event.LID != nil && *a.event.LID == chat.String() || addr.SameChat(people, chat, a.event.Chat)
	}
	visitor.Message = func(chat types.JID, m *waWeb.WebMessageInfo) error {
		if event, err := client.ParseWebMessage(chat, m); err == nil && event.Message != nil && isRequested(chat) {
			keywords.Add(event)
			a.messages.add(event)
		}
		return nil
	}
	visitor.End = func(chat types.JID, end waHistorySync.Conversation_EndOfHistoryTransferType) {
		if isRequested(chat) {
			a.phoneHasMore = end == waHistorySync.Conversation_COMPLETE_BUT_MORE_MESSAGES_REMAIN_ON_PRIMARY ||
				end == waHistorySync.Conversation_COMPLETE_ON_DEMAND_SYNC_BUT_MORE_MSG_REMAIN_ON_PRIMARY
		}
	}
}

// storeAnswer stores the messages of an answer, oldest first, and then the event chat.history. Repeating it has no effect.
func (im *Importer) storeAnswer(ctx context.Context, client *whatsmeow.Client, a *answer) error {
	trimmed, err := im.trimToRoom(ctx, &a.messages)
	if err != nil {
		return err
	}
	a.phoneHasMore = a.phoneHasMore || trimmed

	// Times in history are whole seconds, and the order of storing breaks ties. So a message from the anchor's second would follow it.
	latest := time.UnixMicro(a.Anchor - 1)
	imported := im.receiver.NewImport(client)
	for m := range a.messages.oldestFirst() {
		at := m.Info.Timestamp
		if at.After(latest) {
			at = latest
		}
		isShown, err := imported.Add(ctx, m, at)
		if err != nil {
			return err
		}
		if isShown {
			a.event.Count++
			// Without a new anchor, the next request would return the same messages.
			a.event.More = a.event.More || a.phoneHasMore && canAnchor(m.Info.ID, m.Info.IsFromMe)
		}
	}
	if err := imported.Flush(ctx); err != nil {
		return err
	}

	// The record comes before the event, because a caller may react to the event with the next request.
	if a.AnsweredAt.IsZero() {
		a.AnsweredAt = time.Now()
		if err := im.requester.records.put(ctx, a.event.ID, a.record); err != nil {
			return err
		}
	}
	return im.events.Put(ctx, account.EventChatHistory, a.AnsweredAt, a.event.JSON())
}
