package eventlog

import (
	"context"
	_ "embed"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/contacts"
	"session-manager/node/store/fence"
)

// Senders choose message IDs, so an ID alone isn't unique. The identity of an event therefore begins with the sender.

//go:embed statements/messages.sql
var messagesSQL string

// messagesAtSQL reads the messages of account $1 with the sequence numbers $2, in the order of messages.sql.
const messagesAtSQL = "SELECT message, sequence, id, event, happened_at, payload, node, generation, revision, created_at" + fromEventsAt +
	" ORDER BY event = 'message', happened_at, sequence"

// maxSameID limits how many messages with one ID a lookup loads.
const maxSameID = 100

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

// Messages returns the stored messages with an ID: the account's own first, then the oldest. people are the JIDs of likely senders. If
// one of them or the API has sent such a message, those of other senders are omitted. If there is none, but some events haven't been
// indexed yet, the error is account.ErrIndexing.
func (r *MessageReader) Messages(ctx context.Context, id string, people ...string) ([]account.Event, error) {
	return r.readIndexed(ctx, func(ctx context.Context) ([]account.Event, bool, error) {
		return r.store.messages(ctx, r.guard.Hold.Cliente(), id, people)
	})
}

// readIndexed runs a read that depends on the index. An incomplete index isn't a failure of the store, which would end the connection.
func (r *MessageReader) readIndexed(
	ctx context.Context, read func(ctx context.Context) (list []account.Event, complete bool, err error),
) ([]account.Event, error) {
	var complete bool
	list, err := fence.Read(ctx, r.guard, func(ctx context.Context) (list []account.Event, err error) {
		list, complete, err = read(ctx)
		return list, err
	})
	if err == nil && !complete {
		return nil, account.ErrIndexing
	}
	return list, err
}

// Message returns the message with an ID from a sender, including its protobuf; ok is false if the log doesn't have it. If sender is ""
// instead of a JID, the account's own message wins, otherwise the oldest, and the error may be account.ErrIndexing.
func (s *Store) Message(ctx context.Context, c ownership.Cliente, id, sender string) (e account.Event, ok bool, err error) {
	var list []account.Event
	complete := true
	if sender == "" {
		list, complete, err = s.messages(ctx, c, id, nil)
	} else {
		list, err = s.messagesFrom(ctx, c, id, sender)
	}
	if err == nil && !complete {
		return e, false, account.ErrIndexing
	}
	if err != nil || len(list) == 0 {
		return e, false, s.db.WrapError(err)
	}
	return list[0], true, nil
}

func (s *Store) messagesFrom(ctx context.Context, c ownership.Cliente, id, sender string) ([]account.Event, error) {
	people, err := s.contacts.Addresses(ctx, c, []string{sender})
	if err != nil {
		return nil, err
	}
	return s.readMessages(ctx, messagesSQL, int64(c), identitiesOf(id, people))
}

// messages implements MessageReader.Messages. complete is false if it has found nothing in an incomplete index.
func (s *Store) messages(
	ctx context.Context, c ownership.Cliente, id string, people []string,
) (list []account.Event, complete bool, err error) {
	list, err = s.readMessages(ctx, messagesSQL, int64(c), append(identitiesOf(id, people), SentIdentity(id)))
	if err != nil || len(list) > 0 {
		return list, true, err
	}
	// Catching up comes last, because it would delay the lookup of a recent message for as long as old ones are being indexed.
	if list, err = s.indexedMessages(ctx, c, id); err != nil || len(list) > 0 {
		return list, true, err
	}
	if complete, err = s.index.CatchUp(ctx, c); err != nil {
		return nil, false, err
	}
	list, err = s.indexedMessages(ctx, c, id)
	return list, complete || len(list) > 0, err
}

func (s *Store) indexedMessages(ctx context.Context, c ownership.Cliente, id string) ([]account.Event, error) {
	found, err := s.index.MessagesWithID(ctx, c, id)
	if err != nil || len(found) == 0 {
		return nil, err
	}
	sequences := make([]int64, min(len(found), maxSameID))
	for i := range sequences {
		sequences[i] = found[i].Sequence
	}
	return s.readMessages(ctx, messagesAtSQL, int64(c), sequences)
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
