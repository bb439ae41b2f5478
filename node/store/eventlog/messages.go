package eventlog

import (
	"context"
	_ "embed"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

// Senders choose message IDs, so an ID alone isn't unique. The identity of an event therefore begins with the sender.

var (
	//go:embed statements/messages.sql
	messagesSQL string
	//go:embed statements/find_message.sql
	findMessageSQL string
)

// MessageReader looks up messages, receipts and calls in the log of one account, for its owner.
type MessageReader struct {
	guard *fence.Guard
	store *Store
}

// NewMessageReader returns a reader for the messages of guard's account.
func NewMessageReader(guard *fence.Guard, store *Store) *MessageReader {
	return &MessageReader{guard: guard, store: store}
}

// Choices returns the choices that a sent message offers, or nil if it has none or is no longer in the log. It fails
// with ErrStoreUnavailable.
func (r *MessageReader) Choices(ctx context.Context, messageID string) (*account.Choices, error) {
	if !account.IsMarked(messageID) {
		return nil, nil
	}
	m := sentBy(r.guard.Hold.Cliente(), messageID)
	found, err := fence.Read(ctx, r.guard, func(ctx context.Context) (map[sentMessage]account.Annotations, error) {
		return readAnnotations(ctx, r.guard.DB, m)
	})
	return found[m].Choices, err
}

// Messages returns the stored messages with an ID: the account's own first, then the oldest. people are the JIDs of
// likely senders. An incoming message from anyone else is found only among the latest events.
func (r *MessageReader) Messages(ctx context.Context, id string, people ...string) ([]account.Event, error) {
	return fence.Read(ctx, r.guard, func(ctx context.Context) ([]account.Event, error) {
		return r.store.messages(ctx, r.guard.Hold.Cliente(), id, people)
	})
}

// Message returns the message with an ID from a sender, including its protobuf; ok is false if the log doesn't have it. If sender is ""
// instead of a JID, the account's own message wins, otherwise the oldest.
func (s *Store) Message(ctx context.Context, c ownership.Cliente, id, sender string) (e account.Event, ok bool, err error) {
	var list []account.Event
	if sender == "" {
		list, err = s.messages(ctx, c, id, nil)
	} else {
		list, err = s.messagesFrom(ctx, c, id, sender)
	}
	if err != nil || len(list) == 0 {
		return e, false, s.db.WrapError(err)
	}
	return list[0], true, nil
}

func (s *Store) messagesFrom(ctx context.Context, c ownership.Cliente, id, sender string) ([]account.Event, error) {
	people, err := s.contacts.BothAddresses(ctx, c, []string{sender})
	if err != nil {
		return nil, err
	}
	return s.readMessages(ctx, messagesSQL, int64(c), identitiesOf(id, people))
}

func (s *Store) messages(ctx context.Context, c ownership.Cliente, id string, people []string) ([]account.Event, error) {
	list, err := s.readMessages(ctx, messagesSQL, int64(c), append(identitiesOf(id, people), SentIdentity(id)))
	if err != nil || len(list) > 0 {
		return list, err
	}
	return s.readMessages(ctx, findMessageSQL, int64(c), database.SafeKey(id))
}

// identitiesOf returns the identities that an incoming event with a message ID has if one of these people sent it.
func identitiesOf(id string, people []string) []string {
	identities := []string{}
	for _, person := range people {
		lid, pn, _ := contacts.SplitAddresses(person, "")
		if lid != nil {
			identities = append(identities, lid.(string)+"@lid/"+id)
		}
		if pn != nil {
			identities = append(identities, pn.(string)+"@pn/"+id)
		}
	}
	return identities
}

func (s *Store) readMessages(ctx context.Context, query string, args ...any) ([]account.Event, error) {
	rows, err := s.db.Query(ctx, query, args...)
	return dbutil.ConvertRowFn[account.Event](func(row dbutil.Scannable) (account.Event, error) {
		var message []byte
		e, err := scanEvent(row, &message)
		e.Message = message
		return e, err
	}).NewRowIter(rows, err).AsList()
}
