package outbox

import (
	"cmp"
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"session-manager/node/account"
	"session-manager/node/address"
	"session-manager/node/ownership"
	"session-manager/node/store/contacts"
	"session-manager/node/store/database"
)

// errKeyTaken means that an item is already stored under a request's idempotency key.
var errKeyTaken = errors.New("an item is already stored under this key")

// Accept adds a message to an account's outbox. If its key already has an item, Accept returns that one, and replayed is true. It fails
// with ErrNoAccount, ErrAccountSuspended, ErrKeyReused, ErrOutboxFull, ErrStorageFull or ErrExpiresEarly.
func (s *Store) Accept(
	ctx context.Context, c ownership.Cliente, r account.OutboxRequest,
) (_ account.OutboxItem, replayed bool, _ error) {
	message, err := encodeMessage(&r.Message)
	if err != nil {
		return account.OutboxItem{}, false, err
	}
	files, err := readUploads(&r.Message)
	if err != nil {
		return account.OutboxItem{}, false, err
	}
	var item account.OutboxItem
	room, err := s.Storage.OutboxRoom(ctx, c, r.Addresses)
	if err == nil {
		err = s.transact(ctx, func(ctx context.Context) (err error) {
			item, err = s.insert(ctx, c, &r, message, files, room)
			return err
		})
	}
	switch {
	case err == nil:
		s.Storage.Add(c, itemSize(message, files))
		return item, false, nil
	case errors.Is(err, errKeyTaken), errors.Is(err, account.ErrOutboxFull), errors.Is(err, account.ErrExpiresEarly),
		errors.Is(err, account.ErrStorageFull), errors.Is(err, account.ErrAccountSuspended),
		errors.Is(err, account.ErrNoAccount): // items outlast an abandoned pairing, so even this error must not hide one from a retry
		earlier, keyErr := s.ItemByKey(ctx, c, r.Message.Key, r.Message.BodyHash)
		if !errors.Is(keyErr, account.ErrNoOutboxItem) {
			return earlier, keyErr == nil, keyErr
		}
	}
	return account.OutboxItem{}, false, err
}

// AcceptAll adds messages without uploaded files to an account's outbox, and calls record with their items in the same transaction. If one
// of the keys is taken, it adds nothing and succeeds. The messages must have one recipient. Its errors are those of Accept.
func (s *Store) AcceptAll(
	ctx context.Context, c ownership.Cliente, requests []account.OutboxRequest, record func(context.Context, []account.OutboxItem) error,
) (err error) {
	var chat address.Chat
	messages := make([][]byte, len(requests))
	for i := range requests {
		chat = requests[i].Addresses
		if messages[i], err = encodeMessage(&requests[i].Message); err != nil {
			return err
		}
	}
	room, err := s.Storage.OutboxRoom(ctx, c, chat)
	if err != nil {
		return err
	}

	err = s.transact(ctx, func(ctx context.Context) (err error) {
		items := make([]account.OutboxItem, len(requests))
		for i := range requests {
			if items[i], err = s.insert(ctx, c, &requests[i], messages[i], nil, room); err != nil {
				return err
			}
		}
		return record(ctx, items)
	})
	if errors.Is(err, errKeyTaken) {
		return nil
	}

	for i := 0; err == nil && i < len(messages); i++ {
		s.Storage.Add(c, itemSize(messages[i], nil))
	}
	return err
}

// insert stores an item within a transaction. room is the result of StorageLimit.OutboxRoom.
func (s *Store) insert(
	ctx context.Context, c ownership.Cliente, r *account.OutboxRequest, message []byte, files map[string][]byte, room int64,
) (item account.OutboxItem, err error) {
	q, err := s.lockOrCreateQueue(ctx, c)
	if err != nil {
		return item, err
	}
	// The account is read after the lock, so that an erasure that finished in between can't leave a new outbox behind.
	phone, isSuspended, err := s.readAccount(ctx, c)
	if err != nil {
		return item, err
	}
	if isSuspended && r.Message.Change == nil { // a help desk can't repeat a deletion, so that waits
		return item, rejection{account.ErrAccountSuspended}
	}
	if item, err = newItem(q, r); err != nil {
		return item, rejection{err}
	}

	left := s.roomFor(q, item.Priority, room)
	if left.items <= 0 {
		return item, rejection{fmt.Errorf("%w: an account can have at most %d queued items", account.ErrOutboxFull, s.MaxItems)}
	}

	var paused bool
	if item.Tag != "" {
		if paused, err = s.isPaused(ctx, q.cliente, item.Tag); err != nil {
			return item, err
		}
	}

	var reportAt time.Time
	if item.Priority > account.PriorityNormal {
		reportAt = item.CreatedAt.Add(account.ReportedDelay)
	}

	sendAt := database.Micros(item.SendAt)
	n, err := database.RowsAffected(s.db.Exec(ctx, `INSERT INTO outbox_items (cliente, id, key, body_hash, state,
		recipient, chat, tag, phone, api_key, created_at, send_at, expires_at, deadline, message, reply, paused, sent_by, priority, report_at)
		VALUES ($1, $2, $3, $4, 'queued', $5, $6, $7, $8, $9, $10, $11, $12, $12, $13, $14, $15, $16, $17, $18)
		ON CONFLICT (cliente, key) DO NOTHING`,
		q.cliente, item.ID, r.Message.Key, r.Message.BodyHash[:], item.To, item.Chat, item.Tag, phone, r.APIKey, q.now, sendAt,
		database.Micros(item.ExpiresAt), message, item.IsReply, paused, item.SentBy, int(item.Priority), database.Micros(reportAt)))
	if err != nil || n == 0 {
		return item, cmp.Or[error](err, rejection{errKeyTaken})
	}

	left.storage -= int64(len(message))
	if left.storage < 0 {
		return item, rejection{errNoRoom}
	}
	added, err := s.putFiles(ctx, q, item.ID, files, left)
	if err == nil && item.IsReply && r.Message.Origin == account.OriginPerson && r.Message.Change == nil {
		err = s.promote(ctx, q, item.Chat)
	}
	if err != nil {
		return item, err
	}

	dueAt := sendAt
	if paused {
		item.WaitingFor = account.WaitPaused
		dueAt = database.Micros(item.ExpiresAt)
	}
	_, err = s.db.Exec(ctx,
		"UPDATE outbox_queues SET due_at = $2, open_items = open_items + 1, file_bytes = file_bytes + $3 WHERE cliente = $1",
		q.cliente, min(q.dueAt, max(dueAt, q.now)), added)
	return item, err
}

// promote gives the priority of a reply to the earlier messages of its conversation, so that the reply neither overtakes nor awaits them.
// The recipient has written, so they no longer start a chat.
func (s *Store) promote(ctx context.Context, q lockedQueue, chat string) error {
	_, err := s.db.Exec(ctx, `UPDATE outbox_items SET priority = $4, held = false
		WHERE cliente = $1 AND priority > 0 AND priority = $3 AND state IN ('queued', 'sending') AND chat = $2`,
		q.cliente, chat, int(account.PriorityAhead), int(account.PriorityImmediate))
	return err
}

// newItem returns the item for a request, or ErrExpiresEarly. Its times have the precision of the database, so that a replay shows the same
// ones.
func newItem(q lockedQueue, r *account.OutboxRequest) (account.OutboxItem, error) {
	now := database.FromMicros(q.now)
	item := account.OutboxItem{
		ID: fmt.Sprintf("out_%d_%013x", q.cliente, q.version), State: account.OutboxQueued, To: r.Message.To, Chat: r.Chat, Tag: r.Tag,
		CreatedAt: now, SendAt: cmp.Or(database.FromMicros(database.Micros(r.SendAt)), now), IsReply: r.IsReply, SentBy: r.Message.SentBy,
		Priority: r.Priority(),
	}
	item.ExpiresAt = cmp.Or(r.ExpiresAt.UTC().Truncate(time.Microsecond), item.SendAt.Add(account.DefaultOutboxTTL))
	if !item.ExpiresAt.After(item.SendAt) || !item.ExpiresAt.After(now) {
		return item, account.ErrExpiresEarly
	}
	return item, nil
}

// Phone returns the number that an account is or was last linked to, or "" if there is none.
func (s *Store) Phone(ctx context.Context, c ownership.Cliente) (string, error) {
	phone, _, err := s.readAccount(ctx, c)
	if errors.Is(err, rejection{account.ErrNoAccount}) {
		return "", nil
	}
	return phone, err
}

// readAccount returns the number that an account is or was last linked to, or "" if there is none, and whether it is suspended.
func (s *Store) readAccount(ctx context.Context, c ownership.Cliente) (phone string, isSuspended bool, err error) {
	var jid, snapshot sql.NullString
	err = s.db.QueryRow(ctx, `SELECT c.jid, s.snapshot, EXISTS (SELECT 1 FROM plans p WHERE p.cliente = $1 AND suspended_at > 0)
		FROM clientes c LEFT JOIN states s ON s.cliente = c.cliente AND c.jid IS NULL
		WHERE c.cliente = $1 AND c.desired <> 'deleted'`, int64(c)).Scan(&jid, &snapshot, &isSuspended)
	if errors.Is(err, sql.ErrNoRows) {
		return "", false, rejection{account.ErrNoAccount}
	}
	if err != nil || !snapshot.Valid {
		return contacts.PhoneOf(jid.String), isSuspended, err
	}

	var last account.Snapshot
	err = json.Unmarshal([]byte(snapshot.String), &last)
	return cmp.Or(last.LastPhone, last.Phone), isSuspended, err
}

func (s *Store) lockOrCreateQueue(ctx context.Context, c ownership.Cliente) (lockedQueue, error) {
	q, found, err := lockQueue(ctx, s.db, c)
	if found || err != nil {
		return q, err
	}
	if _, err := s.db.Exec(ctx, "INSERT INTO settings (cliente, settings) VALUES ($1, '{}') ON CONFLICT DO NOTHING", int64(c)); err != nil {
		return q, err
	}
	if _, err := s.db.Exec(ctx, `INSERT INTO outbox_queues (cliente, due_at, version, paced_until, open_items) VALUES ($1, $2, 0, 0, 0)
		ON CONFLICT DO NOTHING`, int64(c), int64(never)); err != nil {
		return q, err
	}
	if q, found, err = lockQueue(ctx, s.db, c); err == nil && !found { // the account was deleted in between
		err = rejection{account.ErrNoAccount}
	}
	return q, err
}
