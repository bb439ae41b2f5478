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

// A caller's annotations of a message are stored in the message's event, so they expire and are deleted with it. The
// message ID shows whether a message has any.

// annotationsSQL reads the events of sent messages, for the accounts $1 and the identities $2. Each is looked up
// separately, as in add_acks.sql. On SQLite the parameters are single values.
const annotationsSQL = `SELECT v.cliente, v.identity,
	(SELECT e.payload FROM events e WHERE e.cliente = v.cliente AND e.identity = v.identity)
FROM unnest($1::bigint[], $2::text[]) AS v (cliente, identity)`

// sentMessage identifies the event of a message that an account has sent.
type sentMessage struct {
	cliente  int64
	identity string
}

func sentBy(c ownership.Cliente, messageID string) sentMessage {
	return sentMessage{int64(c), SentIdentity(messageID)}
}

// readAnnotations returns the annotations of messages. A message that is no longer in the log has none.
func readAnnotations(ctx context.Context, db *database.Client, messages ...sentMessage) (map[sentMessage]account.Annotations, error) {
	found := make(map[sentMessage]account.Annotations, len(messages))
	if db.HasWritableCTEs() {
		clientes, identities := make([]int64, len(messages)), make([]string, len(messages))
		for i, m := range messages {
			clientes[i], identities[i] = m.cliente, m.identity
		}
		return found, queryAnnotations(ctx, db, found, clientes, identities)
	}
	for _, m := range messages {
		if err := queryAnnotations(ctx, db, found, m.cliente, m.identity); err != nil {
			return found, err
		}
	}
	return found, nil
}

// CallbackData returns the callback data of the messages that an account has sent with these IDs, in the same order.
func (s *Store) CallbackData(ctx context.Context, c ownership.Cliente, ids []string) ([]string, error) {
	messages := make([]sentMessage, len(ids))
	for i, id := range ids {
		messages[i] = sentBy(c, id)
	}
	found, err := readAnnotations(ctx, s.db, messages...)

	data := make([]string, len(ids))
	for i, m := range messages {
		data[i] = found[m].CallbackData
	}
	return data, s.db.WrapError(err)
}

// queryAnnotations runs annotationsSQL and adds its rows to found.
func queryAnnotations(ctx context.Context, db *database.Client, found map[sentMessage]account.Annotations, args ...any) error {
	rows, err := db.Query(ctx, annotationsSQL, args...)
	_, err = dbutil.ConvertRowFn[struct{}](func(row dbutil.Scannable) (_ struct{}, err error) {
		var m sentMessage
		var payload []byte
		var r account.Annotations
		err = row.Scan(&m.cliente, &m.identity, &payload)
		_ = json.Unmarshal(payload, &r) // a missing or invalid payload has no annotations
		found[m] = r
		return struct{}{}, err
	}).NewRowIter(rows, err).AsList()
	return err
}

// readCallbackData adds the senders' callback data to pending receipts. It uses one query for all accounts, because
// accounts without such data wait for it too. If the query fails, the affected receipts are queued again.
func (b *receiptBatcher) readCallbackData(logs []*Log, pending map[*Log]map[string]*pendingReceipt) {
	annotated := make(map[*Log][]string)
	var messages []sentMessage
	var holds []*ownership.Hold
	for _, l := range logs {
		for id := range pending[l] {
			if account.IsMarked(id) {
				annotated[l] = append(annotated[l], id)
				messages = append(messages, sentBy(l.guard.Hold.Cliente(), id))
			}
		}
		if len(annotated[l]) > 0 {
			holds = append(holds, l.guard.Hold)
		}
	}
	if len(messages) == 0 { // the usual case
		return
	}
	ctx, cancel := fence.WhileOwned(b.db, holds...)
	defer cancel()
	found, err := readAnnotations(ctx, b.db, messages...)
	if err != nil {
		b.db.LogFailure(holds[0].Cliente(), err)
	}
	for l, ids := range annotated {
		for _, id := range ids {
			n := pending[l][id]
			if n.callbackData = found[sentBy(l.guard.Hold.Cliente(), id)].CallbackData; err != nil {
				delete(pending[l], id)
				b.retry(l, id, n)
			}
		}
	}
}
