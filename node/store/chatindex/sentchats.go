package chatindex

import (
	"context"

	"session-manager/node/ownership"
)

// maxSentChats is the number of sent messages whose chats a node remembers, in some 4 MB. Most receipts arrive within seconds.
const maxSentChats = 1 << 14

// sentMessage identifies a message that an account has sent.
type sentMessage struct {
	cliente ownership.Cliente
	id      string
}

// RememberSent records in memory the chat of a message that is about to be sent, so that its receipts need no query. e may be nil.
func (w *Writer) RememberSent(id string, e *Entry) {
	if e != nil {
		w.index.sentChats.Add(sentMessage{w.guard.Hold.Cliente(), id}, []string{e.Chat})
	}
}

// SentChats returns the JIDs of the chats in which the account has sent a message with an ID, or none if that is unknown.
func (w *Writer) SentChats(ctx context.Context, id string) ([]string, error) {
	key := sentMessage{w.guard.Hold.Cliente(), id}
	if chats, ok := w.index.sentChats.Get(key); ok {
		return chats, nil
	}

	ctx, cancel := context.WithTimeout(ctx, w.index.db.Timeout)
	defer cancel()
	rows, err := w.index.withID(ctx, key.cliente, id, Outgoing, Outgoing, maxSenders)
	if err != nil {
		return nil, err
	}

	var chats []string
	for _, row := range rows {
		chats = append(chats, row.Chat)
	}
	w.index.sentChats.Add(key, chats)
	return chats, nil
}
