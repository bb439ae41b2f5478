package history

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	wastore "go.mau.fi/whatsmeow/store"

	"session-manager/node/account"
	"session-manager/node/session/internal/keyed"
)

const (
	// answerTimeout is how long an unanswered request blocks the next one. A later answer is still imported.
	answerTimeout = time.Minute
	// After maxUnanswered requests in a row without an answer, the next one must wait for longPause. Both are WhatsApp Web's defaults.
	maxUnanswered, longPause = 10, 2 * time.Hour
)

// record is what the store has about a request for history, so that any later owner recognizes the answer. It names no person: the chat is
// that of a message in the event log, so the answer is dropped if the chat has been erased in the meantime.
type record struct {
	Message    int64     `json:"message"` // sequence number of the chat's newest message, which expires last
	Anchor     int64     `json:"anchor"`  // position of the message that the wanted ones precede
	SentAt     time.Time `json:"sent_at"`
	AnsweredAt time.Time `json:"answered_at,omitzero"`
	Unanswered int       `json:"unanswered"` // how many requests in a row had no answer before this one
}

// blocksFor returns how much longer the request blocks the next one. The result is not positive if it no longer does.
func (r record) blocksFor() time.Duration {
	switch {
	case !r.AnsweredAt.IsZero():
		return 0
	case (r.Unanswered+1)%maxUnanswered == 0:
		return time.Until(r.SentAt.Add(longPause))
	}
	return time.Until(r.SentAt.Add(answerTimeout))
}

// The keys of records have a space, so they can't collide with the idempotency keys of callers.
const (
	recordKeyPrefix = "history request "
	latestKey       = "latest history request" // its value is the ID of that request
)

// records stores records as the results of keyed requests, which expire and are erased with the account.
type records struct{ store keyed.Store }

// get returns the record of the request with an ID, and whether there is one.
func (rs records) get(ctx context.Context, id string) (r record, ok bool, err error) {
	stored, ok, err := rs.store.StoredSend(ctx, recordKeyPrefix+id)
	if err != nil || !ok {
		return r, false, err
	}
	ok = json.Unmarshal([]byte(stored.MessageID), &r) == nil
	return r, ok, nil
}

func (rs records) put(ctx context.Context, id string, r record) error {
	text, err := json.Marshal(r)
	if err != nil {
		return err
	}
	return rs.set(ctx, recordKeyPrefix+id, string(text))
}

// latest returns the ID of the request that was sent last, or "" if there is none.
func (rs records) latest(ctx context.Context) (string, error) {
	stored, _, err := rs.store.StoredSend(ctx, latestKey)
	return stored.MessageID, err
}

func (rs records) setLatest(ctx context.Context, id string) error { return rs.set(ctx, latestKey, id) }

// set stores a value, whether or not the key exists.
func (rs records) set(ctx context.Context, key, value string) error {
	if err := rs.store.PutRequest(ctx, account.Send{Key: key, MessageID: value}); err != nil {
		return err
	}
	return rs.store.PutResult(ctx, key, value)
}

// keyOfLink differs for each link, because the phone then sends its history again.
func keyOfLink(device *wastore.Device, name string) string {
	return fmt.Sprintf("history %s %d", name, device.RegistrationID)
}

// getOfLink reads what setOfLink has stored into value, which it leaves alone if there is nothing.
func (rs records) getOfLink(ctx context.Context, device *wastore.Device, name string, value any) error {
	stored, _, err := rs.store.StoredSend(ctx, keyOfLink(device, name))
	_ = json.Unmarshal([]byte(stored.MessageID), value) // fails if there is no record
	return err
}

// setOfLink stores a value for the import of a device's later chunks.
func (rs records) setOfLink(ctx context.Context, device *wastore.Device, name string, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return rs.set(ctx, keyOfLink(device, name), string(text))
}
