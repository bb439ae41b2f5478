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

// Requests that callers may repeat under their key, and that aren't messages, stand among the sends: a key stands for one of either.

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

// Finish records that WhatsApp has acknowledged the send stored under key. The write follows shortly.
func (s *Sends) Finish(key string, at time.Time) { s.acks.add(s.guard, key, at, false) }

// Told records that the caller has received the response to a send without an idempotency key. The write follows
// shortly.
func (s *Sends) Told(key string) { s.acks.add(s.guard, key, time.Time{}, true) }

// PutRequest stores a request before WhatsApp is asked for it. What stands under its key stays as it is. It fails with ErrStoreUnavailable.
func (s *Sends) PutRequest(ctx context.Context, send account.Send) error {
	_, err := s.guard.ExecChecked(ctx, reserveSendSQL, send.Key, send.MessageID, send.BodyHash[:], database.Micros(time.Now()))
	return err
}

// PutResult stores what a request has made, which StoredSend returns as its MessageID. Finish says that all of it is done. It fails with
// ErrStoreUnavailable.
func (s *Sends) PutResult(ctx context.Context, key, result string) error {
	_, err := s.guard.ExecChecked(ctx, putResultSQL, key, result)
	return err
}

// ErrKeyTaken means that a send is already stored under the key; StoredSend returns it. The new ratchets were not
// stored, so no frame leaves.
var ErrKeyTaken = errors.New("a send stands under this key")
