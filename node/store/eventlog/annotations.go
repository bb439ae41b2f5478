package eventlog

import (
	"context"
	"encoding/json"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
	"session-manager/node/store/fence"
)

// What callers say of their messages stands in the events of these, and is read from there. So it lasts as long as they do, and goes with
// them. The ID of a message says whether there is something to read.

// remarksSQL returns the events of sent messages: of the clientes $1, by the identities $2. Each is looked up by itself, as in
// add_acks.sql. SQLite takes one at a time.
const remarksSQL = `SELECT v.cliente, v.identity,
	(SELECT e.payload FROM events e WHERE e.cliente = v.cliente AND e.identity = v.identity)
FROM unnest($1::bigint[], $2::text[]) AS v (cliente, identity)`

// sentMessage names the event of a message that a cliente has sent.
type sentMessage struct {
	cliente  int64
	identity string
}

func sentBy(c ownership.Cliente, messageID string) sentMessage {
	return sentMessage{int64(c), SentIdentity(messageID)}
}

// remarks returns the remarks of messages. Those that the log doesn't have any more have none.
func remarks(ctx context.Context, db *database.Client, messages ...sentMessage) (map[sentMessage]account.Remarks, error) {
	found := make(map[sentMessage]account.Remarks, len(messages))
	if db.HasWritableCTEs() {
		clientes, identities := make([]int64, len(messages)), make([]string, len(messages))
		for i, m := range messages {
			clientes[i], identities[i] = m.cliente, m.identity
		}
		return found, readRemarks(ctx, db, found, clientes, identities)
	}
	for _, m := range messages {
		if err := readRemarks(ctx, db, found, m.cliente, m.identity); err != nil {
			return found, err
		}
	}
	return found, nil
}

// readRemarks runs remarksSQL and adds its rows to found.
func readRemarks(ctx context.Context, db *database.Client, found map[sentMessage]account.Remarks, args ...any) error {
	rows, err := db.Query(ctx, remarksSQL, args...)
	_, err = dbutil.ConvertRowFn[struct{}](func(row dbutil.Scannable) (_ struct{}, err error) {
		var m sentMessage
		var payload []byte
		var r account.Remarks
		err = row.Scan(&m.cliente, &m.identity, &payload)
		_ = json.Unmarshal(payload, &r) // it has none, then
		found[m] = r
		return struct{}{}, err
	}).NewRowIter(rows, err).AsList()
	return err
}

// readCallbackData gives the news of messages the callback data that their senders want back, in one query for all accounts: those without
// such data wait for it, too. What can't be read now is queued again.
func (b *receiptBatcher) readCallbackData(accounts []*Log, waiting map[*Log]map[string]*news) {
	asked := make(map[*Log][]string)
	var messages []sentMessage
	var holds []*ownership.Hold
	for _, l := range accounts {
		for id := range waiting[l] {
			if account.IsMarked(id) {
				asked[l] = append(asked[l], id)
				messages = append(messages, sentBy(l.guard.Hold.Cliente(), id))
			}
		}
		if len(asked[l]) > 0 {
			holds = append(holds, l.guard.Hold)
		}
	}
	if len(messages) == 0 { // as nearly always
		return
	}
	ctx, cancel := fence.WhileOwned(b.db, holds...)
	defer cancel()
	found, err := remarks(ctx, b.db, messages...)
	if err != nil {
		b.db.LogFailure(holds[0].Cliente(), err)
	}
	for l, ids := range asked {
		for _, id := range ids {
			n := waiting[l][id]
			if n.callbackData = found[sentBy(l.guard.Hold.Cliente(), id)].CallbackData; err != nil {
				delete(waiting[l], id)
				if l.guard.Hold.Context().Err() == nil {
					b.add(l, id, n)
				}
			}
		}
	}
}
