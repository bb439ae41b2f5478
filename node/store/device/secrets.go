package device

import (
	"context"
	_ "embed"
	"slices"
	"sync"
	"time"

	wastore "go.mau.fi/whatsmeow/store"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
	"session-manager/node/store/erased"
	"session-manager/node/store/fence"
	"session-manager/node/store/seal"
)

// Each message has a secret, which decrypts later votes, reactions and edits. The secret of a received message is stored with its event,
// so both wait for one commit. If there is no event, it is stored before whatsmeow acknowledges the message. A crash before that loses
// nothing, because WhatsApp redelivers the message.

//go:embed statements/fenced/put_message_secret.sql
var putMessageSecretSQL string

// secretStore implements whatsmeow's MsgSecretStore.
type secretStore struct{ *scope }

func (s *secretStore) GetMessageSecret(
	ctx context.Context, chat, sender types.JID, id types.MessageID,
) (secret []byte, realSender types.JID, err error) {
	if err := s.container.inbox.flushSecrets(ctx); err != nil {
		return nil, types.EmptyJID, err
	}
	secret, err = readSecret(ctx, s.guard, messageSecretColumn, func(ctx context.Context) (secret []byte, err error) {
		secret, realSender, err = s.inner.GetMessageSecret(ctx, chat, sender, id)
		return secret, err
	})
	return secret, realSender, err
}

// PutMessageSecrets stores the secrets of imported messages, except those of erased people. It never replaces existing ones.
func (s *secretStore) PutMessageSecrets(ctx context.Context, inserts []wastore.MessageSecretInsert) error {
	defer s.marks.BeginWrite()()
	inserts, err := erased.WithoutAbsent(ctx, s.marks, inserts, func(m wastore.MessageSecretInsert) []string {
		return plainJIDs(m.Chat, m.Sender)
	})
	if err != nil {
		return err
	}

	for batch := range slices.Chunk(inserts, contacts.WriteBatchSize) {
		err := database.PutSkippingRejected(batch, func(batch []wastore.MessageSecretInsert) error {
			chats, senders, ids := make([]string, len(batch)), make([]string, len(batch)), make([]string, len(batch))
			for i, m := range batch {
				chats[i], senders[i], ids[i] = m.Chat.ToNonAD().String(), m.Sender.ToNonAD().String(), m.ID
			}
			return transactSealing(ctx, s.guard, func(ctx context.Context, w seal.Write) error {
				secrets := make([][]byte, len(batch))
				for i, m := range batch {
					secrets[i] = w.Seal(messageSecretColumn, m.Secret)
				}
				_, err := s.guard.DB.Exec(database.Typed(ctx), `INSERT INTO whatsmeow_message_secrets (our_jid, chat_jid, sender_jid, message_id, key)
					SELECT $1::text, chat, sender, id, secret FROM unnest($2::text[], $3::text[], $4::text[], $5::bytea[]) AS v (chat, sender, id, secret)
					WHERE true ON CONFLICT (our_jid, chat_jid, sender_jid, message_id) DO NOTHING`, s.inner.JID, chats, senders, ids, secrets)
				return err
			})
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// pendingSecrets holds the secrets of received messages that aren't stored yet.
type pendingSecrets struct {
	mu   sync.Mutex
	list []*messageSecret
}

type messageSecret struct {
	device, chat, sender string
	message              types.MessageID
	key                  []byte
	ttl                  time.Duration
}

// args returns the arguments of put_message_secret.sql. They are all NULL if m is nil.
func (m *messageSecret) args(w seal.Write) []any {
	if m == nil {
		return make([]any, 6)
	}
	return []any{m.device, m.chat, m.sender, m.message, w.Seal(messageSecretColumn, m.key), m.ttl.Microseconds()}
}

func (s *pendingSecrets) add(more ...*messageSecret) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.list = append(s.list, more...)
}

// take removes the secret of a message and returns a copy, or nil if there is none.
func (s *pendingSecrets) take(id types.MessageID) *messageSecret {
	s.mu.Lock()
	defer s.mu.Unlock()
	i := slices.IndexFunc(s.list, func(m *messageSecret) bool { return m.message == id })
	if i < 0 {
		return nil
	}
	m := *s.list[i]
	s.list = slices.Delete(s.list, i, i+1)
	return &m
}

// all returns the secrets without removing them.
func (s *pendingSecrets) all() []*messageSecret {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.list)
}

func (s *pendingSecrets) remove(stored []*messageSecret) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.list = slices.DeleteFunc(s.list, func(m *messageSecret) bool { return slices.Contains(stored, m) })
}

// PutMessageSecret stores the secret of a message. It never replaces an existing one.
func (s *secretStore) PutMessageSecret(ctx context.Context, chat, sender types.JID, id types.MessageID, secret []byte) error {
	ttl := secretTTL
	if sendingOf(ctx) != nil { // a poll: package session derives the secrets of other sent messages
		ttl = PollSecretTTL
	}
	m := &messageSecret{s.inner.JID, chat.ToNonAD().String(), sender.ToNonAD().String(), id, secret, ttl}
	// whatsmeow acknowledges messages from channels and bots without calling the store first.
	if sendingOf(ctx) != nil || !fence.HasFailureHandler(ctx) || chat.Server == types.NewsletterServer || sender.IsBot() {
		return s.container.inbox.putSecrets(ctx, m)
	}
	s.container.inbox.secrets.add(m)
	return s.guard.Check()
}

// putSecrets stores secrets. It skips those that the database rejects.
func (ib *Inbox) putSecrets(ctx context.Context, list ...*messageSecret) error {
	for _, m := range list {
		if err := withSealing(ctx, ib.guard, func(w seal.Write) error { return ib.putSecret(ctx, w, m) }); err != nil {
			return err
		}
	}
	return nil
}

func (ib *Inbox) putSecret(ctx context.Context, w seal.Write, m *messageSecret) error {
	_, err := ib.guard.ExecChecked(ctx, putMessageSecretSQL, m.args(w)...)
	return database.IgnoreRejected(err)
}

// flushSecrets stores the secrets that weren't stored with an event. They stay pending until then, so that a concurrent call before an
// acknowledgement doesn't take them for stored.
func (ib *Inbox) flushSecrets(ctx context.Context) error {
	list := ib.secrets.all()
	err := ib.putSecrets(ctx, list...)
	if err == nil {
		ib.secrets.remove(list)
	}
	return err
}
