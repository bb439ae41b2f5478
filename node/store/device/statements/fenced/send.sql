-- Stores everything for one outgoing message before its frame is sent. It returns a row for each ratchet, and one for
-- the event.
--
-- Ratchets: $4: device; $5: addresses; $6: their ratchets.
-- Send, reserved if $7 is true: $8: key; $9: message ID; $10: body hash; $11: current time.
-- Text for retry receipts, if any: $12: chat; $13: message ID; $14: format; $15: text; $16: current time in
-- milliseconds.
-- Event of a reserved send, unless $18 is NULL: $17: sequence number; $18: event ID; $19: payload; $20: node; $21:
-- event name.
-- Outbox item that a reserved send claims, as in claim_item.sql, unless $22 is NULL: $22: item ID; $23: time to finish
-- the send, in microseconds.
-- The event's entry in the index, unless $24 is NULL: $24 to $28, as $5 to $9 in add_message.sql.
-- If the key is taken, nothing is stored, so that one key means one message. whatsmeow then gets an error and sends
-- nothing. The same happens if the item can't be claimed. The item is locked first and changed last, so it stays as it
-- is if the key is taken, and a concurrent cancellation either comes before the lock or finds the item claimed.
-- "$22 IS NOT NULL" keeps a direct send from reading outbox_items at all, whichever index Postgres has chosen.
-- One statement saves round trips and is atomic: after a ratchet step without its send, the message could not be
-- retried.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
), item AS MATERIALIZED (
	SELECT 1 AS one FROM outbox_items
	WHERE $7::boolean AND $22::text IS NOT NULL AND EXISTS (SELECT 1 FROM f) AND cliente = $1 AND id = $22::text AND NOT paused
		AND (state = 'sending' OR state = 'queued' AND deadline > (extract(epoch FROM clock_timestamp()) * 1000000)::bigint)
	FOR UPDATE
), reserved AS (
	INSERT INTO sends (cliente, key, message_id, body_hash, done, sent_at, created_at, told)
	SELECT $1::bigint, $8::text, $9::text, $10::bytea, false, 0, $11::bigint, false FROM f
	WHERE $7::boolean AND ($22::text IS NULL OR EXISTS (SELECT 1 FROM item))
	ON CONFLICT (cliente, key) DO NOTHING
	RETURNING 1 AS one
), claimed AS (
	UPDATE outbox_items SET state = 'sending', message_id = COALESCE(NULLIF(message_id, ''), $9::text),
		deadline = CASE WHEN state = 'queued'
			THEN GREATEST(deadline, (extract(epoch FROM clock_timestamp()) * 1000000)::bigint + $23::bigint) ELSE deadline END
	WHERE $22::text IS NOT NULL AND EXISTS (SELECT 1 FROM reserved) AND cliente = $1 AND id = $22::text
), stands AS (
	SELECT one FROM reserved UNION ALL SELECT one FROM f WHERE NOT $7::boolean
), kept AS (
	INSERT INTO whatsmeow_retry_buffer (our_jid, chat_jid, message_id, format, plaintext, timestamp)
	SELECT $4::text, $12::text, $13::text, $14::text, $15::bytea, $16::bigint FROM stands WHERE $12::text IS NOT NULL
	ON CONFLICT (our_jid, chat_jid, message_id) DO UPDATE
		SET format = excluded.format, plaintext = excluded.plaintext, timestamp = excluded.timestamp
), sent AS (
	INSERT INTO events (cliente, sequence, id, event, identity, happened_at, payload, node, generation, revision, created_at, indexed)
	SELECT $1::bigint, $17::bigint, $18::text, $21::text, 'sent:' || $9::text, $11::bigint, $19::text, $20::text, $2::bigint, $3::bigint,
		(extract(epoch FROM clock_timestamp()) * 1000000)::bigint, true
	FROM reserved WHERE $18::text IS NOT NULL
	ON CONFLICT (cliente, identity) DO NOTHING
	RETURNING 1 AS one, created_at
), indexed AS (
	INSERT INTO messages (cliente, sequence, chat, message_id, kind, seen, position)
	SELECT $1::bigint, $17::bigint, $24::text, $25::text, $26::bigint, $27::boolean,
		CASE WHEN $28::boolean THEN LEAST($11::bigint, created_at) ELSE created_at END
	FROM sent WHERE $24::text IS NOT NULL
), stepped AS (
	INSERT INTO whatsmeow_sessions (our_jid, their_id, session)
	SELECT $4::text, address, ratchet FROM stands, unnest($5::text[], $6::bytea[]) AS v (address, ratchet)
	ON CONFLICT (our_jid, their_id) DO UPDATE SET session = excluded.session
	RETURNING 1 AS one
)
SELECT one FROM stepped UNION ALL SELECT one FROM sent
