package chats

import (
	"cmp"
	"context"
	"slices"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/payload"
)

// CallLog is the index of missed calls. Its methods correspond to ChatsBefore, ChatsAt, CountUnread, PlacesBefore and MessagesAt of Log.
type CallLog interface {
	CallersBefore(ctx context.Context, c ownership.Cliente, before account.Place, limit int, unread bool) ([]account.IndexedChat, error)
	CallersAt(ctx context.Context, c ownership.Cliente, chats []string) ([]account.IndexedChat, error)
	CountUnreadCalls(ctx context.Context, c ownership.Cliente, chats []string, read int64, most int) (map[string]int, error)
	CallsBefore(ctx context.Context, c ownership.Cliente, chat string, before account.Place, limit int) ([]account.Place, error)
	CallsAt(ctx context.Context, c ownership.Cliente, sequences []int64) ([]account.IndexedMessage, error)
}

// WithCalls returns a Log in which missed calls are incoming messages. An address with both calls and messages has a row for each, and
// Reader merges those like the two addresses of a person.
func WithCalls(log Log) Log { return logWithCalls{log} }

type logWithCalls struct{ Log }

func (l logWithCalls) ChatsBefore(
	ctx context.Context, c ownership.Cliente, before account.Place, limit int, unread bool,
) ([]account.IndexedChat, error) {
	rows, err := l.Log.ChatsBefore(ctx, c, before, limit, unread)
	callers, callErr := l.CallersBefore(ctx, c, before, limit, unread)

	rows = append(rows, callers...)
	slices.SortFunc(rows, func(a, b account.IndexedChat) int { return b.Last.Compare(a.Last) })
	return rows[:min(limit, len(rows))], cmp.Or(err, callErr)
}

func (l logWithCalls) ChatsAt(ctx context.Context, c ownership.Cliente, chats []string) ([]account.IndexedChat, error) {
	rows, err := l.Log.ChatsAt(ctx, c, chats)
	callers, callErr := l.CallersAt(ctx, c, chats)
	return append(rows, callers...), cmp.Or(err, callErr)
}

func (l logWithCalls) CountUnread(ctx context.Context, c ownership.Cliente, chats []string, read int64, most int) (map[string]int, error) {
	counts, err := l.Log.CountUnread(ctx, c, chats, read, most)
	if err != nil {
		return nil, err
	}

	calls, err := l.CountUnreadCalls(ctx, c, chats, read, most)
	for chat, n := range calls {
		counts[chat] = min(counts[chat]+n, most)
	}
	return counts, err
}

func (l logWithCalls) PlacesBefore(
	ctx context.Context, c ownership.Cliente, chat string, before account.Place, limit int,
) ([]account.Place, error) {
	places, err := l.Log.PlacesBefore(ctx, c, chat, before, limit)
	calls, callErr := l.CallsBefore(ctx, c, chat, before, limit)

	places = append(places, calls...)
	slices.SortFunc(places, func(a, b account.Place) int { return b.Compare(a) })
	return places[:min(limit, len(places))], cmp.Or(err, callErr)
}

func (l logWithCalls) MessagesAt(ctx context.Context, c ownership.Cliente, sequences []int64) ([]account.IndexedMessage, error) {
	messages, err := l.Log.MessagesAt(ctx, c, sequences)
	if err != nil || len(messages) == len(sequences) {
		return messages, err
	}

	calls, err := l.CallsAt(ctx, c, sequences)
	return append(messages, calls...), err
}

func (l logWithCalls) EventsAt(ctx context.Context, c ownership.Cliente, sequences []int64) ([]account.Event, error) {
	events, err := l.Log.EventsAt(ctx, c, sequences)
	for i, e := range events {
		if e.Name == account.EventCallEnded {
			call, _ := payload.ParseCall(e.Payload) // Reader omits an event without a chat
			events[i].Name = account.EventMessage
			events[i].Payload = call.AsMissed()
		}
	}
	return events, err
}

// findMissedCalls sets the time of each thread's last missed call.
func (r Reader) findMissedCalls(ctx context.Context, c ownership.Cliente, threads []*thread) error {
	callers, err := rowsOf(ctx, c, threads, r.Log.CallersAt)
	for t, rows := range callers {
		last := slices.MaxFunc(rows, func(a, b account.IndexedChat) int { return a.MissedCallAt.Compare(b.MissedCallAt) })
		t.lastMissedCall = payload.Time(last.MissedCallAt)
	}
	return err
}
