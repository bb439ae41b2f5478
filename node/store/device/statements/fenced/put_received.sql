-- Stores everything for one incoming message in one round trip and one commit. It combines four statements, which
-- explain their parameters, and counts only the event's row. The other rows are written even if the event is a duplicate.
--
-- $4 to $15: the event, as in put_event.sql.
-- $16 to $25: the decryption, as $4 to $13 in put_decrypted.sql, or NULL.
-- $26 to $31: the message's secret, as $4 to $9 in put_message_secret.sql, or NULL.
-- $32 to $36: the event's entry in the index, as $5 to $9 in add_message.sql, or NULL.
-- The two deletions are separate, because with IN, Postgres reads all of an account's events while it estimates that there are few.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
), stepped AS (
	INSERT INTO whatsmeow_sessions (our_jid, their_id, session)
	SELECT $16::text, address, ratchet FROM f, unnest($17::text[], $18::bytea[]) AS v (address, ratchet) WHERE true
	ON CONFLICT (our_jid, their_id) DO UPDATE SET session = excluded.session
), chained AS (
	INSERT INTO whatsmeow_sender_keys (our_jid, chat_id, sender_id, sender_key)
	SELECT $16::text, $19::text, $20::text, $21::bytea FROM f WHERE $19::text IS NOT NULL
	ON CONFLICT (our_jid, chat_id, sender_id) DO UPDATE SET sender_key = excluded.sender_key
), buffered AS (
	INSERT INTO whatsmeow_event_buffer (our_jid, ciphertext_hash, plaintext, server_timestamp, insert_timestamp)
	SELECT $16::text, $22::bytea, $23::bytea, $24::bigint, $25::bigint FROM f WHERE $16::text IS NOT NULL
	ON CONFLICT (our_jid, ciphertext_hash) DO NOTHING
), secret AS (
	INSERT INTO whatsmeow_message_secrets (our_jid, chat_jid, sender_jid, message_id, key, expires_at)
	SELECT $26::text, $27::text, $28::text, $29::text, $30::bytea, (extract(epoch FROM clock_timestamp()) * 1000000)::bigint + $31::bigint
	FROM f WHERE $26::text IS NOT NULL
	ON CONFLICT (our_jid, chat_jid, sender_jid, message_id) DO NOTHING
), given AS MATERIALIZED (
	SELECT $4::text AS lid, $5::text AS pn, $6::text AS other, $7::text AS id, $15::boolean AS unread FROM f
), sender AS (
	SELECT given.lid,
		COALESCE(given.pn, (SELECT m.pn FROM whatsmeow_lid_map m WHERE m.lid = given.lid)) AS pn, other, id, unread
	FROM given
), k AS (
	SELECT CASE WHEN lid IS NOT NULL THEN lid || '@lid/' WHEN pn IS NOT NULL THEN pn || '@pn/' ELSE other || '/' END || id AS identity,
		CASE WHEN lid IS NOT NULL AND pn IS NOT NULL THEN pn || '@pn/' || id END AS former, unread
	FROM sender
), given_way AS (
	DELETE FROM events WHERE cliente = $1 AND identity = (SELECT '?' || identity FROM k WHERE NOT unread)
), former_given_way AS (
	DELETE FROM events WHERE cliente = $1 AND identity = (SELECT '?' || former FROM k WHERE NOT unread)
), stored AS (
	INSERT INTO events (cliente, sequence, id, event, identity, happened_at, payload, message, node, generation, revision, created_at, indexed)
	SELECT $1::bigint, $8::bigint, $9::text, $10::text, CASE WHEN unread THEN '?' ELSE '' END || identity,
		$11::bigint, $12::text, $13::bytea, $14::text, $2::bigint, $3::bigint,
		(extract(epoch FROM clock_timestamp()) * 1000000)::bigint, true
	FROM k
	WHERE (SELECT 1 FROM events e WHERE e.cliente = $1 AND e.identity = k.former) IS NULL
		AND (SELECT 1 FROM events e WHERE e.cliente = $1 AND e.identity = CASE WHEN k.unread THEN k.identity END) IS NULL
	ON CONFLICT (cliente, identity) DO NOTHING
	RETURNING created_at
), indexed AS (
	INSERT INTO messages (cliente, sequence, chat, message_id, kind, seen, position)
	SELECT $1::bigint, $8::bigint, $32::text, $33::text, $34::bigint, $35::boolean,
		CASE WHEN $36::boolean THEN LEAST($11::bigint, created_at) ELSE created_at END
	FROM stored WHERE $32::text IS NOT NULL
)
SELECT 1 FROM stored
