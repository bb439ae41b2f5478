package eventlog

import (
	"context"
	_ "embed"
	"errors"
	"sync"
	"time"

	"session-manager/node/account"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

// Other idempotent requests are stored in the same table as sends, so a key identifies either a send or such a request.

var (
	//go:embed statements/fenced/reserve_send.sql
	reserveSendSQL string
	//go:embed statements/fenced/put_result.sql
	putResultSQL string
)

// Sends records the sends of one account by idempotency key.
type Sends struct {
	guard *fence.Guard
	acks  *ackBatcher

	mu   sync.Mutex     // guards open
	open []account.Send // open sends, read with the device
}

// NewSends returns the sends of guard's account.
func NewSends(guard *fence.Guard, store *Store) *Sends { return &Sends{guard: guard, acks: store.acks} }

// Reserve stores a send under its key and returns the number of rows written: 0 if the key is taken or the fence holds
// another token. It returns errors untranslated.
func (s *Sends) Reserve(ctx context.Context, send *account.Send) (int64, error) {
	return s.guard.ExecRaw(ctx, reserveSendSQL, send.Key, send.MessageID, send.BodyHash[:], database.Micros(time.Now()))
}

// MarkAcked records that WhatsApp has acknowledged the send stored under key. The write follows shortly.
func (s *Sends) MarkAcked(key string, at time.Time) { s.acks.add(s.guard, key, at, false) }

// MarkResponseDelivered records that the caller has received the response to a send without an idempotency key. The write follows
// shortly.
func (s *Sends) MarkResponseDelivered(key string) { s.acks.add(s.guard, key, time.Time{}, true) }

// PutRequest stores a request before it is sent to WhatsApp. It leaves an existing entry under the same key unchanged.
// It fails with ErrStoreUnavailable.
func (s *Sends) PutRequest(ctx context.Context, send account.Send) error {
	_, err := s.guard.ExecChecked(ctx, reserveSendSQL, send.Key, send.MessageID, send.BodyHash[:], database.Micros(time.Now()))
	return err
}

// PutResult stores the result of a request, which StoredSend returns as the MessageID. MarkAcked then marks the request
// as complete. PutResult fails with ErrStoreUnavailable.
func (s *Sends) PutResult(ctx context.Context, key, result string) error {
	_, err := s.guard.ExecChecked(ctx, putResultSQL, key, result)
	return err
}

// ErrKeyTaken means that a send is already stored under the key; StoredSend returns it. If there is none, the
// send's outbox item could not be claimed. The new ratchets were not stored, so nothing is sent.
var ErrKeyTaken = errors.New("a send is already stored under this key")
