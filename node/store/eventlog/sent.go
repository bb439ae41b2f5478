package eventlog

import (
	"context"
	"database/sql"
	_ "embed"
	"errors"
	"strconv"
	"time"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

//go:embed statements/delivery_state.sql
var deliveryStateSQL string

const storedSendSQL = `SELECT f.generation, f.revision, s.message_id, s.body_hash, s.done, s.sent_at
	FROM fences f LEFT JOIN sends s ON s.cliente = f.cliente AND s.key = $2 WHERE f.cliente = $1`

// StoredSend returns the send stored under key, or false if there is none.
func (s *Sends) StoredSend(ctx context.Context, key string) (account.Send, bool, error) {
	token, release := s.guard.PinToken(ctx)
	defer release()
	// An acknowledgement moves from memory to the database. Reading in that order can't miss it.
	ackedAt, ackPending := s.acks.pending(s.guard, key)
	var stored ownership.Token
	var id sql.NullString // NULL: there is no such send
	var hash []byte
	var done sql.NullBool
	var at sql.NullInt64
	_, err := fence.Read(ctx, s.guard, func(ctx context.Context) (struct{}, error) {
		err := s.guard.DB.QueryRow(ctx, storedSendSQL, int64(s.guard.Hold.Cliente()), key).
			Scan(&stored.Generation, &stored.Revision, &id, &hash, &done, &at)
		if errors.Is(err, sql.ErrNoRows) { // there is no fence
			err = nil
		}
		return struct{}{}, err
	})
	switch {
	case err != nil:
		return account.Send{}, false, err
	case stored != token:
		return account.Send{}, false, s.guard.MarkFenced()
	case !id.Valid:
		return account.Send{}, false, nil
	}
	send := account.Send{Key: key, MessageID: id.String, Acked: done.Bool, Timestamp: database.FromMicros(at.Int64)}
	copy(send.BodyHash[:], hash)
	if ackPending {
		send.Acked, send.Timestamp = true, ackedAt
	}
	return send, true, nil
}

// DeliveryState returns the level that a sent message has reached, and since when. The level is AckPending until
// WhatsApp has accepted the message. ok is false if the message isn't in the account's log.
func (s *Store) DeliveryState(ctx context.Context, c ownership.Cliente, messageID string) (ack account.Ack, at time.Time, ok bool,
	err error) {
	times, err := s.DeliveryTimes(ctx, c, messageID)
	for level := range times {
		if ackRank(level) > ackRank(ack) {
			ack = level
		}
	}
	return ack, times[ack], len(times) > 0, err
}

// DeliveryTimes returns when a sent message reached each level that the account's log has.
func (s *Store) DeliveryTimes(ctx context.Context, c ownership.Cliente, messageID string) (map[account.Ack]time.Time, error) {
	type step struct {
		ack account.Ack
		at  time.Time
	}
	id := database.SafeKey(messageID)
	identities := []string{SentIdentity(id)}
	for _, level := range []string{"-1", "1", "2", "3", "4"} {
		identities = append(identities, "ack:"+id+":"+level)
	}
	rows, err := s.db.Query(ctx, deliveryStateSQL, int64(c), identities, id)
	steps, err := dbutil.ConvertRowFn[step](func(row dbutil.Scannable) (step, error) {
		var text string
		var at int64
		if err := row.Scan(&text, &at); err != nil {
			return step{}, err
		}
		n, err := strconv.ParseInt(text, 10, 8)
		return step{account.Ack(n), database.FromMicros(at)}, err
	}).NewRowIter(rows, err).AsList()

	times := make(map[account.Ack]time.Time, len(steps))
	for _, s := range steps {
		times[s.ack] = s.at
	}
	return times, s.db.WrapError(err)
}

// ackRank orders acks by when they can occur. A rejected message was pending before, and may be accepted on a retry.
func ackRank(a account.Ack) int {
	switch a {
	case account.AckPending:
		return 0
	case account.AckError:
		return 1
	}
	return 1 + int(a)
}
