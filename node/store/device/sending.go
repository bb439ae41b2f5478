package device

import (
	"cmp"
	"context"
	_ "embed"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/account"
	"session-manager/node/sendlimit"
	"session-manager/node/store/chatindex"
	"session-manager/node/store/database"
	"session-manager/node/store/eventlog"
	"session-manager/node/store/seal"
)

// This file covers an outgoing message from loading its ratchets until everything is stored. Only then is its frame
// sent.

var (
	//go:embed statements/fenced/send.sql
	sendSQL string
	//go:embed statements/fenced/claim_item.sql
	claimItemSQL string
)

// claimGrace is the minimum time from the claim of an outbox item to its deadline. The message may have been sent by then, so an item
// that was about to expire still needs time for the retries that find out.
const claimGrace = time.Hour

// sending is one message that whatsmeow is sending. It travels in the context, from which the account's stores read it.
// The message holds the ratchet lock from loading its ratchets until they are stored. One statement stores them,
// reserves the send under its key, and keeps the message for retry receipts, all before the frame is sent.
type sending struct {
	send    account.Send
	reserve bool // store the send too: as far as we know, its key is unused
	cancel  context.CancelCauseFunc

	// Only the goroutine that encrypts the message uses these.
	migrations []wastore.LIDMapping // to run before the ratchets are loaded
	keys       sendKeys             // valid while the message holds the ratchet lock

	mu        sync.Mutex // guards the fields below; never held during a statement
	locked    *ratchets  // the ratchets whose lock the message holds, or nil
	event     *outgoing
	addresses []string
	duplicate bool
}

type sendingKey struct{}

func sendingOf(ctx context.Context) *sending {
	s, _ := ctx.Value(sendingKey{}).(*sending)
	return s
}

// BeginSend returns a context for whatsmeow to send one message, which send describes. If reserve is true, the send is
// stored under its key, together with the message's ratchets. A send with an OutboxID claims that item in the same
// commit.
//
// The caller must call end when whatsmeow has returned. end returns the Signal addresses ("user:device") for which
// ratchets were stored. If there are none, either no frame was sent or only one that nobody can read. duplicate is true
// if a send was already stored under the key, or if the outbox item could not be claimed; then this message has failed
// and nothing was stored. A message to a person also fails if it could not be encrypted for any device.
func (*Container) BeginSend(
	ctx context.Context, send account.Send, reserve bool,
) (_ context.Context, end func() (addresses []string, duplicate bool)) {
	s := &sending{send: send, reserve: reserve}
	ctx, s.cancel = context.WithCancelCause(ctx)
	return context.WithValue(ctx, sendingKey{}, s), func() ([]string, bool) {
		s.cancel(nil)
		s.unlock()
		s.mu.Lock()
		defer s.mu.Unlock()
		return s.addresses, s.duplicate
	}
}

// errNoRecipient means that encryption failed for all of the recipient's devices.
var errNoRecipient = errors.New("the message could not be encrypted for any device")

// cancelIfUnencrypted cancels a message that loaded its ratchets but stored none, which means that it could not be
// encrypted for any device. whatsmeow would continue and send a frame that nobody can read.
func (s *sending) cancelIfUnencrypted() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.locked != nil {
		s.cancel(errNoRecipient)
	}
}

// lock acquires the ratchet lock, unless the message already holds it.
func (s *sending) lock(ctx context.Context, r *ratchets) error {
	s.mu.Lock()
	has := s.locked != nil
	s.mu.Unlock()
	if has {
		return nil
	}
	if err := r.lock(ctx); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.locked = r
	return nil
}

func (s *sending) unlock() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.locked != nil {
		s.locked.unlock()
		s.locked = nil
	}
}

func (s *sending) holdsLock() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.locked != nil
}

// loadForSend acquires the lock for a send, and returns its ratchets. It also loads the identity keys of the same devices.
func (s *sessionStore) loadForSend(ctx context.Context, sending *sending, addresses []string) (map[string][]byte, error) {
	sendlimit.Resume(ctx) // whatsmeow may have asked for the devices
	if err := sending.lock(ctx, s.ratchets); err != nil {
		return nil, err
	}
	if err := s.migrateRecipients(ctx, sending); err != nil {
		return nil, err
	}

	sessions, err := s.load(ctx, addresses)
	if err != nil {
		return nil, err
	}
	keys, err := s.stores.identities.load(ctx, addresses)
	sending.keys = sendKeys{current: keys, unsaved: make(map[string][32]byte)}
	return sessions, err
}

// PutManySessions stores the ratchets of a message and, for a send, the send itself.
func (s *sessionStore) PutManySessions(ctx context.Context, sessions map[string][]byte) error {
	if len(sessions) == 0 {
		return nil
	}
	sending := sendingOf(ctx)
	if sending == nil {
		return s.withLock(ctx, func(ctx context.Context) error { return s.putSessions(ctx, sessions) })
	}
	defer sending.unlock()
	return s.withLock(ctx, func(ctx context.Context) error {
		// The keys come first: with a ratchet but no key, any other key of that device would be trusted.
		if err := s.stores.identities.put(ctx, sending.keys.unsaved); err != nil {
			return err
		}

		err := withSealing(ctx, s.guard, func(w seal.Write) error { return s.putSending(ctx, w, sending, sessions) })
		sending.mu.Lock()
		defer sending.mu.Unlock()
		if err != nil {
			s.ratchets.forget(sessions)
			sending.duplicate = errors.Is(err, eventlog.ErrKeyTaken)
			return err
		}
		sending.reserve = false
		if sending.event != nil {
			s.stores.buffer.countText(sending.event.plaintext)
		}
		sending.addresses = append(sending.addresses, slices.Sorted(maps.Keys(sessions))...)
		return nil
	})
}

// putSending stores the ratchets of a send. If the send must be reserved, it stores that and its event, too.
func (s *sessionStore) putSending(ctx context.Context, w seal.Write, sending *sending, sessions map[string][]byte) (err error) {
	put := s.putInGroup
	if s.guard.DB.HasWritableCTEs() {
		put = s.putInStatement
	}

	e := account.Event{Name: cmp.Or(sending.send.EventName, account.EventSent), At: time.Now(), Payload: []byte(sending.send.Event)}
	entry := chatindex.EntryOf(e.Name, e.Payload)
	s.container.parts.Chats.RememberSent(sending.send.MessageID, entry) // a repeated attempt may go to a number's new LID

	if sending.reserve && sending.send.Event != "" {
		_, err = s.container.parts.Log.Append(ctx, e, func(ctx context.Context, e account.Event) (bool, error) {
			return put(ctx, w, sending, sessions, &e, entry)
		})
	} else if _, err = put(ctx, w, sending, sessions, nil, nil); !errors.Is(err, eventlog.ErrKeyTaken) {
		err = s.guard.Fail(ctx, err)
	}
	if err != nil {
		return err
	}
	s.cacheRatchets(sessions)
	return s.container.parts.Questions.RecordSend(ctx, &sending.send)
}

// putInStatement stores everything in one statement, which requires writable CTEs. event and its entry in the index may
// be nil; the result reports whether the event was stored. It returns errors untranslated.
func (s *sessionStore) putInStatement(
	ctx context.Context, w seal.Write, sending *sending, sessions map[string][]byte, event *account.Event, entry *chatindex.Entry,
) (bool, error) {
	addresses, list := sealRatchets(w, sessions)
	var chat, id, format any // NULL if there is no text to keep
	var text []byte
	if e := sending.event; e != nil {
		chat, id, format, text = e.chat, e.id, e.format, w.Seal(TextColumn, e.plaintext)
	}
	now := time.Now()
	if event != nil {
		now = event.At
	}
	args := []any{s.inner.JID, addresses, list, sending.reserve, sending.send.Key, sending.send.MessageID, sending.send.BodyHash[:],
		database.Micros(now), chat, id, format, text, now.UnixMilli()}
	if event != nil {
		args = append(args, event.Sequence, event.ID, string(event.Payload), event.Node, event.Name)
	} else {
		args = append(args, nil, nil, nil, nil, nil)
	}
	var item any // NULL for a direct send
	if id := sending.send.Annotations.OutboxID; id != "" {
		item = id
	}
	n, err := s.guard.ExecRaw(ctx, sendSQL, slices.Concat(args, []any{item, claimGrace.Microseconds()}, entry.Args())...)
	switch {
	case err != nil:
		return false, err
	case n >= int64(len(sessions)):
		return n > int64(len(sessions)), nil
	case !sending.reserve:
		return false, s.guard.MarkFenced()
	}
	return false, cmp.Or(s.guard.CheckFence(ctx), eventlog.ErrKeyTaken)
}

// putInGroup is the equivalent of putInStatement for SQLite. It uses a group commit.
func (s *sessionStore) putInGroup(
	ctx context.Context, w seal.Write, sending *sending, sessions map[string][]byte, event *account.Event, entry *chatindex.Entry,
) (bool, error) {
	var added atomic.Int64 // atomic, because the job may still run after ctx has ended
	err := s.guard.RunInGroup(ctx, func(ctx context.Context) error {
		if sending.reserve {
			n, err := s.container.parts.Sends.Reserve(ctx, &sending.send)
			if item := sending.send.Annotations.OutboxID; item != "" && n > 0 { // if the claim fails, the job is rolled back
				n, err = s.guard.ExecRaw(ctx, claimItemSQL, item, sending.send.MessageID, claimGrace.Microseconds())
			}
			if err != nil {
				return err
			}
			if n == 0 {
				return cmp.Or(s.guard.CheckFence(ctx), eventlog.ErrKeyTaken)
			}
		}
		if event != nil {
			n, err := s.container.parts.Log.InsertSent(ctx, *event, sending.send.MessageID, entry)
			if err != nil {
				return err
			}
			added.Store(n)
		}
		if e := sending.event; e != nil {
			if _, err := s.guard.ExecRaw(ctx, putTextSQL, e.args(w, s.inner.JID)...); err != nil {
				return err
			}
		}
		addresses, list := sealRatchets(w, sessions)
		n, err := s.guard.ExecRaw(ctx, putRatchetsSQL, s.inner.JID, addresses, list)
		if err == nil && n != int64(len(sessions)) {
			err = s.guard.MarkFenced()
		}
		return err
	})
	return added.Load() > 0, err
}

// sealRatchets returns ratchets in the form that w writes, and their addresses. They are sorted by address, so that statements lock rows
// in the same order.
func sealRatchets(w seal.Write, sessions map[string][]byte) (addresses []string, ratchets [][]byte) {
	addresses = slices.Sorted(maps.Keys(sessions))
	for _, address := range addresses {
		ratchets = append(ratchets, w.Seal(sessionColumn, sessions[address]))
	}
	return addresses, ratchets
}
