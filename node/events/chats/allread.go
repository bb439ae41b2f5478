package chats

import (
	"context"

	"session-manager/node/account"
	"session-manager/node/ownership"
)

// WithMessagesRead returns a Log in which no message is unread. The missed calls of WithCalls still can be.
func WithMessagesRead(log Log) Log {
	if withCalls, ok := log.(logWithCalls); ok {
		return WithCalls(WithMessagesRead(withCalls.Log))
	}
	return logWithMessagesRead{log}
}

type logWithMessagesRead struct{ Log }

func (l logWithMessagesRead) ChatsBefore(
	ctx context.Context, c ownership.Cliente, before account.Place, limit int, unread bool,
) ([]account.IndexedChat, error) {
	if unread {
		return nil, nil
	}
	return l.Log.ChatsBefore(ctx, c, before, limit, false)
}

func (l logWithMessagesRead) ChatsAt(ctx context.Context, c ownership.Cliente, chats []string) ([]account.IndexedChat, error) {
	rows, err := l.Log.ChatsAt(ctx, c, chats)
	for i := range rows {
		rows[i].LastIncoming = 0 // raising Read instead would also cover earlier calls
	}
	return rows, err
}

func (logWithMessagesRead) CountUnread(context.Context, ownership.Cliente, []string, int64, int) (map[string]int, error) {
	return make(map[string]int), nil
}
