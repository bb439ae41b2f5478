package eventlog

import (
	"context"
	"database/sql"
	"errors"

	"session-manager/node/account"
	"session-manager/node/store/fence"
)

// ringingCallSQL reads the last event of call $2 from the latest 10,000 events of account $1. It matches the end of the
// identity, because that begins with the caller, who is unknown here.
const ringingCallSQL = `SELECT event, payload FROM events
	WHERE cliente = $1 AND sequence > (SELECT COALESCE(MAX(sequence), 0) FROM events WHERE cliente = $1) - 10000
		AND event IN ('call.received', 'call.ended') AND (identity LIKE '%/' || $2::text OR identity LIKE '%/' || $2::text || ' ended')
	ORDER BY sequence DESC LIMIT 1`

// RingingCall returns the payload of a call.received among the latest events, or ErrNoCall if there is none, or the call has ended.
func (r *MessageReader) RingingCall(ctx context.Context, id string) ([]byte, error) {
	if !account.IsMessageID(id) {
		return nil, account.ErrNoCall
	}
	received, err := fence.Read(ctx, r.guard, func(ctx context.Context) (payload []byte, err error) {
		var event string
		err = r.guard.DB.QueryRow(ctx, ringingCallSQL, int64(r.guard.Hold.Cliente()), id).Scan(&event, &payload)
		if errors.Is(err, sql.ErrNoRows) || err == nil && event != account.EventCall {
			return nil, nil
		}
		return payload, err
	})
	if err == nil && received == nil {
		err = account.ErrNoCall
	}
	return received, err
}
