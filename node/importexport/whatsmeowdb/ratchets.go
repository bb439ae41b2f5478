package whatsmeowdb

import (
	"context"
	"crypto/sha256"
	"encoding/binary"

	"go.mau.fi/util/dbutil"
)

// ratchetDigest returns a digest of the keys that change with each message that an account sends or receives. If it
// differs from an earlier one, the gateway has run in between.
func ratchetDigest(ctx context.Context, db *dbutil.Database, account string) (digest [sha256.Size]byte, err error) {
	sum := sha256.New()
	for _, query := range []string{
		"SELECT their_id, '', session FROM whatsmeow_sessions WHERE our_jid = $1 ORDER BY their_id",
		"SELECT chat_id, sender_id, sender_key FROM whatsmeow_sender_keys WHERE our_jid = $1 ORDER BY chat_id, sender_id",
	} {
		rows, err := db.Query(ctx, query, account)
		if err != nil {
			return digest, err
		}
		defer rows.Close()
		for rows.Next() {
			var fields [3][]byte
			if err := rows.Scan(&fields[0], &fields[1], &fields[2]); err != nil {
				return digest, err
			}
			for _, field := range fields {
				_ = binary.Write(sum, binary.BigEndian, uint64(len(field)))
				sum.Write(field)
			}
		}
		if err := rows.Err(); err != nil {
			return digest, err
		}
	}
	return [sha256.Size]byte(sum.Sum(nil)), nil
}
