package purge

import (
	"context"
	"slices"

	"go.mau.fi/util/dbutil"

	"session-manager/node/store/device"
)

const (
	hashesAfter   = "our_jid = $1 AND ciphertext_hash > $2"
	hashesPageSQL = "SELECT ciphertext_hash, insert_timestamp FROM whatsmeow_event_buffer WHERE " + hashesAfter +
		" ORDER BY our_jid, ciphertext_hash LIMIT $3"
	pruneHashesSQL = "DELETE FROM whatsmeow_event_buffer WHERE " + hashesAfter + " AND ciphertext_hash <= $3 AND insert_timestamp < $4"
)

// sweepHashes reads the next page of the current device's hashes of incoming messages, and deletes the old ones.
func (p *Pruner) sweepHashes(ctx context.Context, pos *Sweep, limit int) error {
	after := []byte(pos.afterHash)
	var last []byte
	rows, err := p.db.Query(ctx, hashesPageSQL, pos.devices[0], after, limit)
	times, err := dbutil.NewRowIterWithError(rows, func(row dbutil.Scannable) (storedAt int64, err error) {
		err = row.Scan(&last, &storedAt)
		return storedAt, err
	}, err).AsList()
	if err != nil {
		return err
	}

	now, err := p.db.Now(ctx)
	if err != nil {
		return err
	}

	cutoff := now.Add(-device.BufferTTL).UnixMilli()
	if len(times) > 0 && slices.Min(times) < cutoff {
		if _, err := p.db.Exec(ctx, pruneHashesSQL, pos.devices[0], after, last, cutoff); err != nil {
			return err
		}
	}

	pos.afterHash = string(last)
	pos.hashesDone = len(times) < limit
	return nil
}
