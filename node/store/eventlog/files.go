package eventlog

import (
	"context"
	_ "embed"
	"slices"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/message"
	"session-manager/node/ownership"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/erased"
	"session-manager/node/store/fence"
)

// File keys are needed for as long as WhatsApp keeps the files. Events are deleted earlier, so the keys have their own
// table.

var (
	//go:embed statements/fenced/put_file.sql
	putFileSQL string
	//go:embed statements/fenced/delete_sent_file.sql
	deleteSentFileSQL string
)

// Files stores and finds the locations and keys of one account's files, for its owner.
type Files struct {
	guard *fence.Guard
	store *Store
	marks *erased.Marks
}

// NewFiles returns the files of guard's account.
func NewFiles(guard *fence.Guard, store *Store, marks *erased.Marks) *Files {
	return &Files{guard: guard, store: store, marks: marks}
}

// PutFile stores or updates the location and keys of a message's file, unless the message was erased. It fails with ErrValueRejected or
// ErrStoreUnavailable.
func (fs *Files) PutFile(ctx context.Context, f account.FileRecord) error {
	sender := contacts.PlainJID(f.Sender)
	chat := contacts.PlainJID(f.Chat)

	defer fs.marks.BeginWrite()()
	if found, err := fs.marks.After(ctx, f.At, sender, chat); err != nil || len(found) > 0 {
		return err
	}

	_, err := fs.guard.ExecChecked(ctx, putFileSQL, database.SafeKey(f.MessageID), sender, chat,
		f.Mine, database.Micros(f.At), f.Message, f.KeepFirst)
	return err
}

// DeleteSentFile deletes the record of one of the account's own messages. It fails with ErrStoreUnavailable.
func (fs *Files) DeleteSentFile(ctx context.Context, id string) error {
	_, err := fs.guard.ExecChecked(ctx, deleteSentFileSQL, database.SafeKey(id))
	return err
}

// File returns the file that came with a message ID; ok is false if there is none. Senders choose message IDs, so several messages may
// share one: the account's own message wins, otherwise the oldest. people are the JIDs of the possible senders, or empty for any.
func (fs *Files) File(ctx context.Context, id string, people ...string) (f account.FileRecord, ok bool, err error) {
	list, err := fence.Read(ctx, fs.guard, func(ctx context.Context) ([]account.FileRecord, error) {
		return fs.store.files(ctx, fs.guard.Hold.Cliente(), id, people, "")
	})
	if err != nil || len(list) == 0 {
		return f, false, err
	}
	return list[0], true, nil
}

// File is like Files.File, for nodes that don't own the account. sender and chat are JIDs, or "" for any.
func (s *Store) File(ctx context.Context, c ownership.Cliente, id, sender, chat string) (f account.FileRecord, ok bool, err error) {
	var people []string
	if sender != "" {
		people = []string{sender}
	}
	list, err := s.files(ctx, c, id, people, chat)
	if err != nil || len(list) == 0 {
		return f, false, s.db.WrapError(err)
	}
	return list[0], true, nil
}

const filesSQL = `SELECT sender, chat, mine, sent_at, message FROM files WHERE cliente = $1 AND id = $2
	ORDER BY mine DESC, sent_at, created_at`

// files returns the files of messages with an ID: the account's own first, then the oldest.
func (s *Store) files(ctx context.Context, c ownership.Cliente, id string, people []string, chat string) ([]account.FileRecord, error) {
	rows, err := s.db.Query(ctx, filesSQL, int64(c), database.SafeKey(id))
	list, err := dbutil.ConvertRowFn[account.FileRecord](func(row dbutil.Scannable) (account.FileRecord, error) {
		f, at := account.FileRecord{MessageID: id}, int64(0)
		err := row.Scan(&f.Sender, &f.Chat, &f.Mine, &at, &f.Message)
		f.At = database.FromMicros(at)
		return f, err
	}).NewRowIter(rows, err).AsList()
	if err != nil || len(list) == 0 {
		return nil, err
	}
	if (len(people) == 0 || people[0] == "") && !list[0].Mine {
		own, err := s.ownMessageWithoutFile(ctx, c, id)
		if err != nil {
			return nil, err
		}
		list = append(own, list...)
	}
	if chat != "" && list[0].Mine && list[0].Chat != chat {
		// The copies of a message to a broadcast list share one file. Each is stored under its recipient's identity.
		copies, err := s.messagesFrom(ctx, c, id, chat)
		if err != nil {
			return nil, err
		}
		if len(copies) > 0 && isBroadcastCopy(copies[0]) {
			list[0].Chat = chat
		}
	}
	for _, filter := range []struct {
		field func(f account.FileRecord) string
		want  []string
	}{
		{func(f account.FileRecord) string { return f.Sender }, people},
		{func(f account.FileRecord) string { return f.Chat }, []string{chat}},
	} {
		if len(filter.want) == 0 || filter.want[0] == "" {
			continue
		}
		all, err := s.contacts.Addresses(ctx, c, filter.want)
		if err != nil {
			return nil, err
		}
		list = slices.DeleteFunc(list, func(f account.FileRecord) bool { return !slices.Contains(all, filter.field(f)) })
	}
	if len(list) > 0 && list[0].Mine && list[0].Message == nil {
		return nil, nil
	}
	return list, nil
}

func isBroadcastCopy(e account.Event) bool { return message.Parse(e).Broadcast }

// ownMessageWithoutFile returns a record without content if the account has sent a message with this ID. That message takes precedence
// over received files, even though it has no file.
func (s *Store) ownMessageWithoutFile(ctx context.Context, c ownership.Cliente, id string) ([]account.FileRecord, error) {
	sent, err := s.readMessages(ctx, messagesSQL, int64(c), []string{SentIdentity(id)})
	if err != nil || len(sent) == 0 {
		return nil, err
	}
	return []account.FileRecord{{MessageID: id, Chat: contacts.PlainJID(message.Parse(sent[0]).Chat), Mine: true}}, nil
}
