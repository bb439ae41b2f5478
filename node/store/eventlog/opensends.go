package eventlog

import (
	"encoding/hex"
	"encoding/json"
	"time"

	"session-manager/node/account"
	"session-manager/node/lib/autokey"
	"session-manager/node/store/database"
)

// A send without an idempotency key is open until its caller has received the response, because until then the caller
// may not know the outcome. Release 5496dd9 didn't record responses: a send that it stored is open until WhatsApp has
// acknowledged it.

// maxOpenSends is the maximum number of open sends that a session starts with. The newest are kept.
const maxOpenSends = 1000

// OpenSendParams returns the parameters of device.sql that select open sends. Generated keys sort by time.
func OpenSendParams(now time.Time) []any {
	from, to := autokey.Since(now.Add(-autokey.RetryWindow))
	return []any{from, to, database.Micros(now.Add(-autokey.RetryWindow)), maxOpenSends}
}

// Restore loads the open sends from the JSON that was read with the device.
func (s *Sends) Restore(data []byte) error {
	var rows [][4]any
	if len(data) > 0 {
		if err := json.Unmarshal(data, &rows); err != nil {
			return err
		}
	}
	list := make([]account.Send, 0, len(rows))
	for _, row := range rows {
		key, _ := row[0].(string)
		id, _ := row[1].(string)
		text, _ := row[2].(string)
		at, _ := row[3].(float64) // exact up to the year 2255
		hash, err := hex.DecodeString(text)
		if err != nil {
			return err
		}
		if !autokey.Is(key) { // depending on its collation, the database may sort callers' keys in between
			continue
		}
		send := account.Send{Key: key, MessageID: id, StartedAt: database.FromMicros(int64(at))}
		copy(send.BodyHash[:], hash)
		list = append(list, send)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.open = list
	return nil
}

// Open returns the open sends, as of the last call of Restore.
func (s *Sends) Open() []account.Send {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.open
}
