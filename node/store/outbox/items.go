package outbox

import (
	"bytes"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"

	"go.mau.fi/util/dbutil"

	"session-manager/node/account"
	"session-manager/node/codes"
	"session-manager/node/ownership"
	"session-manager/node/store/database"
)

const (
	// shownState is an item's state as callers see it. An item expires on time even if its account has no owner to store that.
	shownState = "CASE WHEN i.state = 'queued' AND i.deadline <= " + nowSQL + " THEN 'expired' ELSE i.state END"
	// shownReason is why an item waits. An item behind a postponed one in its chat waits for the same reason.
	shownReason = `CASE WHEN i.waiting_for <> '' OR i.finished_at > 0 THEN i.waiting_for
		WHEN i.paused THEN 'paused' ELSE COALESCE((SELECT p.waiting_for
		FROM outbox_items p WHERE p.cliente = i.cliente AND p.chat = i.chat AND p.retry_at > 0 AND p.priority >= i.priority
		AND (p.send_at < i.send_at OR p.send_at = i.send_at AND p.id < i.id) LIMIT 1), '') END`
	// itemColumns are what scanItem reads between the state and the reason to wait.
	itemColumns = `i.recipient, i.chat, i.tag, i.created_at, i.send_at, i.expires_at, i.finished_at, i.message_id, i.error_code,
		i.error_message, i.reply, i.priority, i.sent_by`

	selectShown  = "SELECT i.id, " + shownState + ", " + itemColumns + ", " + shownReason
	selectStored = "SELECT i.id, i.state, " + itemColumns + ", i.waiting_for"

	// onPage selects the items after $2 that have one of the states $3, such as "(sent)(failed)", and were accepted from the time $5 on.
	onPage = ` AND i.id > $2 AND i.chat <> '' AND i.created_at >= $5 AND ($3::text = '' OR $3::text LIKE '%(' || ` + shownState + ` || ')%')
		ORDER BY i.id LIMIT $4`
	// These statements read a page of $4 items of account $1. $6 is a tag, and $7 are chats.
	allPageSQL  = selectShown + " FROM outbox_items i WHERE i.cliente = $1" + onPage
	tagPageSQL  = selectShown + " FROM outbox_items i WHERE i.cliente = $1 AND i.tag <> '' AND i.tag = $6" + onPage
	chatPageSQL = selectShown + " FROM outbox_items i WHERE i.chat = ANY ($7::text[]) AND i.cliente + 0 = $1 AND $6::text IN ('', i.tag)" +
		onPage
)

// scanItem returns the item in a row. rest has the destinations of any columns that follow the item's.
func scanItem(row dbutil.Scannable, rest ...any) (i account.OutboxItem, err error) {
	var created, send, expires, finished int64
	err = row.Scan(append([]any{&i.ID, &i.State, &i.To, &i.Chat, &i.Tag, &created, &send, &expires, &finished, &i.MessageID,
		&i.Error.Code, &i.Error.Message, &i.IsReply, &i.Priority, &i.SentBy, &i.WaitingFor}, rest...)...)
	i.CreatedAt, i.SendAt, i.ExpiresAt = database.FromMicros(created), database.FromMicros(send), database.FromMicros(expires)
	i.FinishedAt = database.FromMicros(finished)
	if i.State == account.OutboxExpired && finished == 0 {
		i.FinishedAt, i.WaitingFor = i.ExpiresAt, ""
		i.Error = account.ErrorInfo{Code: codes.OutboxExpired.Name, Message: codes.OutboxExpired.Text}
	}
	if errors.Is(err, sql.ErrNoRows) {
		err = account.ErrNoOutboxItem
	}
	return i, err
}

func queryItems(ctx context.Context, db *database.Client, query string, args ...any) ([]account.OutboxItem, error) {
	rows, err := db.Query(ctx, query, args...)
	return dbutil.ConvertRowFn[account.OutboxItem](func(row dbutil.Scannable) (account.OutboxItem, error) { return scanItem(row) }).
		NewRowIter(rows, err).AsList()
}

// Item returns an item, or ErrNoOutboxItem.
func (s *Store) Item(ctx context.Context, c ownership.Cliente, id string) (account.OutboxItem, error) {
	item, err := s.readItem(ctx, c, id)
	return item, s.wrapReadError(err)
}

func (s *Store) readItem(ctx context.Context, c ownership.Cliente, id string) (account.OutboxItem, error) {
	return scanItem(s.db.QueryRow(ctx, selectShown+" FROM outbox_items i WHERE i.cliente = $1 AND i.id = $2", int64(c), database.SafeKey(id)))
}

// ItemByKey returns the item that was accepted under an idempotency key. It fails with ErrNoOutboxItem, or with ErrKeyReused if the
// request had another hash.
func (s *Store) ItemByKey(ctx context.Context, c ownership.Cliente, key string, bodyHash [32]byte) (account.OutboxItem, error) {
	var stored []byte
	row := s.db.QueryRow(ctx, selectShown+", i.body_hash FROM outbox_items i WHERE i.cliente = $1 AND i.key = $2", int64(c), key)
	item, err := scanItem(row, &stored)
	if err == nil && !bytes.Equal(stored, bodyHash[:]) {
		return account.OutboxItem{}, account.ErrKeyReused
	}
	return item, s.wrapReadError(err)
}

func (s *Store) wrapReadError(err error) error {
	if errors.Is(err, account.ErrNoOutboxItem) {
		return err
	}
	return s.db.WrapError(err)
}

// Items returns up to limit items that were accepted after the one with the ID after, in order. It omits erased ones.
func (s *Store) Items(
	ctx context.Context, c ownership.Cliente, f account.OutboxFilter, after string, limit int,
) (items []account.OutboxItem, err error) {
	var states strings.Builder
	for _, state := range f.States {
		fmt.Fprintf(&states, "(%s)", state)
	}

	args := []any{int64(c), database.SafeKey(after), states.String(), limit, database.Micros(f.Since)}
	switch {
	case len(f.Chats) > 0:
		items, err = queryItems(ctx, s.db, chatPageSQL, append(args, f.Tag, f.Chats)...)
	case f.Tag != "":
		items, err = queryItems(ctx, s.db, tagPageSQL, append(args, f.Tag)...)
	default:
		items, err = queryItems(ctx, s.db, allPageSQL, args...)
	}
	return items, s.db.WrapError(err)
}

// maxContentBytes limits the messages that Contents reads, not counting the last one.
const maxContentBytes = 8 << 20

// Contents returns the contents of items, in the order of their sorted IDs. An item that was sent or canceled has the zero Content. If the
// messages are very large, the result is shorter than ids, but never empty.
func (s *Store) Contents(ctx context.Context, c ownership.Cliente, ids []string) ([]account.Content, error) {
	if len(ids) == 0 {
		return nil, nil
	}
	rows, err := s.db.Query(database.Typed(ctx), "SELECT id, message FROM outbox_items WHERE "+inBatch+" ORDER BY id",
		int64(c), ids, ids[0], ids[len(ids)-1])
	if err != nil {
		return nil, s.db.WrapError(err)
	}
	defer rows.Close()

	contents := make([]account.Content, len(ids))
	for budget := maxContentBytes; rows.Next(); {
		var id string
		var data []byte
		if err := rows.Scan(&id, &data); err != nil {
			return nil, s.db.WrapError(err)
		}

		i := slices.Index(ids, id)
		if content, err := DecodeContent(data); err == nil {
			contents[i] = content
		}
		if budget -= len(data); budget <= 0 {
			return contents[:i+1], nil
		}
	}
	return contents, s.db.WrapError(rows.Err())
}
