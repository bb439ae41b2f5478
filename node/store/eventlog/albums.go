package eventlog

import (
	"context"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

// sendsWithKeysSQL reads the sends of account $1 with the keys $2.
const sendsWithKeysSQL = `SELECT key, message_id FROM sends WHERE cliente = $1::bigint AND key = ANY ($2::text[])`

// FirstAlbumItems returns the message ID of the first item of each album among the messages with these IDs, by the album's ID.
func (s *Store) FirstAlbumItems(ctx context.Context, c ownership.Cliente, ids []string) (map[string]string, error) {
	keys := make([]string, len(ids))
	albums := make(map[string]string, len(ids))
	for i, id := range ids {
		keys[i] = account.AlbumItemKey(id, 0)
		albums[keys[i]] = id
	}

	found := make(map[string]string)
	rows, err := s.db.Query(database.Typed(ctx), sendsWithKeysSQL, int64(c), keys)
	_, err = dbutil.ConvertRowFn[string](func(row dbutil.Scannable) (id string, err error) {
		var key string
		err = row.Scan(&key, &id)
		found[albums[key]] = id
		return id, err
	}).NewRowIter(rows, err).AsList()
	return found, s.db.WrapError(err)
}
