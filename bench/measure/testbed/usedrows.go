package testbed

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"
	"go.mau.fi/whatsmeow/types"

	"session-manager/node/account"
	"session-manager/node/payload"
)

const (
	// The addresses of a used account's n-th contact and group are these plus n. The emulator doesn't know them.
	firstPhone = 5494400000000
	firstLID   = 900000000000000
	firstGroup = 120364000000000000

	// Both are below their retention, so that nothing expires during a measurement.
	messagesAge = 6 * 24 * time.Hour
	hashesAge   = 13 * 24 * time.Hour
)

// usedRowsSQL writes the first account's rows other than events. Keys are filler, because nobody writes to these people.
var usedRowsSQL = []string{
	`CREATE TEMP TABLE people AS SELECT jid, n, (@lid::bigint + n)::text AS lid, (@phone::bigint + n)::text AS pn, sha256(int4send(n)) AS key
		FROM clientes, generate_series(0, @contacts::int - 1) n`,
	`INSERT INTO whatsmeow_lid_map (lid, pn) SELECT lid, pn FROM people`,
	`INSERT INTO known_numbers (cliente, lid, pn) SELECT 1, lid, pn FROM people`,
	`INSERT INTO whatsmeow_contacts (our_jid, their_jid, full_name, push_name)
		SELECT jid, lid || '@lid', 'Customer ' || n, 'Customer ' || n FROM people`,
	`INSERT INTO whatsmeow_identity_keys (our_jid, their_id, identity) SELECT jid, lid || '_1:0', key FROM people`,
	`INSERT INTO whatsmeow_sessions (our_jid, their_id, session) SELECT jid, lid || '_1:0', repeat('x', 1000)::bytea FROM people`,
	`INSERT INTO whatsmeow_privacy_tokens (our_jid, their_jid, token, timestamp)
		SELECT jid, lid || '@lid', key, @now::bigint / 1000 FROM people WHERE n < @chats::int`,
	// The groups have 50 to 500 members, of whom every tenth has written.
	`INSERT INTO whatsmeow_sender_keys (our_jid, chat_id, sender_id, sender_key)
		SELECT jid, (@group::bigint + g) || '@g.us', lid || '_1:0', repeat('x', 300)::bytea
		FROM generate_series(0, @groups::int - 1) g JOIN people ON n % 10 = 0 AND n < 50 + 450 * g / greatest(@groups::int - 1, 1)`,
	`INSERT INTO whatsmeow_event_buffer (our_jid, ciphertext_hash, server_timestamp, insert_timestamp)
		SELECT jid, sha256(int4send(n)), at / 1000, at
		FROM clientes, generate_series(1, @hashes::int) n, LATERAL (SELECT @now::bigint - @age::bigint * n / @hashes::int AS at) AS t`,
	`INSERT INTO sends (cliente, key, message_id, body_hash, done, told, sent_at, created_at)
		SELECT 1, id, payload::json->>'id', sha256(id::bytea), true, true, created_at, created_at FROM events WHERE event = 'message.sent'`,
	`ANALYZE`,
}

// write stores the rows of the first account, which must be the only one. It leaves the events to be indexed.
func (u Use) write(ctx context.Context, conn *pgx.Conn) error {
	now := time.Now()
	columns := []string{
		"cliente", "sequence", "id", "event", "identity", "happened_at", "payload", "node", "generation", "revision", "created_at",
	}
	events := pgx.CopyFromSlice(u.Messages, func(n int) ([]any, error) {
		at := now.Add(-messagesAge / time.Duration(u.Messages) * time.Duration(u.Messages-n))
		event, identity, body := u.message(n, at)
		return []any{1, n + 1, fmt.Sprintf("evt_%026d", n), event, identity, at.UnixMicro(), string(body), "seed", 1, 1, at.UnixMicro()}, nil
	})

	if _, err := conn.Exec(ctx, withoutTriggers); err != nil {
		return err
	}
	if _, err := conn.CopyFrom(ctx, pgx.Identifier{"events"}, columns, events); err != nil {
		return err
	}
	const queueSQL = "INSERT INTO unindexed_events (cliente, first_sequence, last_sequence) VALUES (1, 1, $1)"
	if _, err := conn.Exec(ctx, queueSQL, u.Messages); err != nil {
		return err
	}

	args := pgx.NamedArgs{
		"contacts": u.Contacts, "chats": u.Chats, "groups": u.Groups, "hashes": u.Hashes,
		"phone": firstPhone, "lid": firstLID, "group": firstGroup, "now": now.UnixMilli(), "age": hashesAge.Milliseconds(),
	}
	for _, statement := range usedRowsSQL {
		if _, err := conn.Exec(ctx, statement, args); err != nil {
			return fmt.Errorf("%.40s: %w", statement, err)
		}
	}
	return nil
}

// message returns the event of the n-th text. The chats and groups take turns, and every third text of each is outgoing.
func (u Use) message(n int, at time.Time) (event, identity string, body []byte) {
	turn := n / (u.Chats + u.Groups)
	chat := n % (u.Chats + u.Groups)
	own := types.NewJID(ProductNumber(1), types.DefaultUserServer)

	info := types.MessageInfo{ID: fmt.Sprintf("3A%018d", n), Timestamp: at}
	info.Sender = types.NewJID(fmt.Sprint(firstLID+chat%u.Chats), types.HiddenUserServer)
	info.Chat = info.Sender
	if chat >= u.Chats {
		info.IsGroup = true
		info.Chat = types.NewJID(fmt.Sprint(firstGroup+chat-u.Chats), types.GroupServer)
	}
	if turn%3 == 2 {
		info.IsFromMe = true
		info.Sender = own
	}

	m := payload.NewMessage(&info, payload.People{Own: own}, false)
	m.Type = "text"
	m.Text = new(withWords("text", 0, n))
	if info.IsFromMe {
		m.Source = payload.SourceAPI
		return account.EventSent, "sent:" + m.ID, m.JSON()
	}
	return account.EventMessage, info.Chat.String() + "/" + m.ID, m.JSON()
}
