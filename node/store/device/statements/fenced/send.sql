-- Stores the ratchets of one message before its frame leaves: $6, of the addresses $5. With them it reserves the send,
-- where $7 says so: under key $8, as WhatsApp's message $9, with body hash $10, now ($11). And it keeps the text for retry
-- receipts, where there is one: of chat $12 and ID $13, in format $14, as $15, now ($16, milliseconds). $4: our device.
-- With a reserved send it stores the event that it is, $21, unless $18 is NULL: as number $17, with ID $18 and payload $19, by node $20.
-- It returns a row for each ratchet, and one for the event.
-- why reserved: where something stands under the key nothing is stored, so that one key is one message. whatsmeow then
--   gets an error, and no frame leaves.
-- why one statement: a ratchet's step without its send would be a message that nobody can repeat; and one trip is enough.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
), reserved AS (
	INSERT INTO sends (cliente, key, message_id, body_hash, done, sent_at, created_at, told)
	SELECT $1::bigint, $8::text, $9::text, $10::bytea, false, 0, $11::bigint, false FROM f WHERE $7::boolean
	ON CONFLICT (cliente, key) DO NOTHING
	RETURNING 1 AS one
), stands AS (
	SELECT one FROM reserved UNION ALL SELECT one FROM f WHERE NOT $7::boolean
), kept AS (
	INSERT INTO whatsmeow_retry_buffer (our_jid, chat_jid, message_id, format, plaintext, timestamp)
	SELECT $4::text, $12::text, $13::text, $14::text, $15::bytea, $16::bigint FROM stands WHERE $12::text IS NOT NULL
	ON CONFLICT (our_jid, chat_jid, message_id) DO UPDATE
		SET format = excluded.format, plaintext = excluded.plaintext, timestamp = excluded.timestamp
), sent AS (
	INSERT INTO events (cliente, sequence, id, event, identity, happened_at, payload, node, generation, revision, created_at)
	SELECT $1::bigint, $17::bigint, $18::text, $21::text, 'sent:' || $9::text, $11::bigint, $19::text, $20::text, $2::bigint, $3::bigint,
		(extract(epoch FROM clock_timestamp()) * 1000000)::bigint
	FROM reserved WHERE $18::text IS NOT NULL
	ON CONFLICT (cliente, identity) DO NOTHING
	RETURNING 1 AS one
), stepped AS (
	INSERT INTO whatsmeow_sessions (our_jid, their_id, session)
	SELECT $4::text, address, ratchet FROM stands, unnest($5::text[], $6::bytea[]) AS v (address, ratchet)
	ON CONFLICT (our_jid, their_id) DO UPDATE SET session = excluded.session
	RETURNING 1 AS one
)
SELECT one FROM stepped UNION ALL SELECT one FROM sent
