-- Stores what comes of reading one message: the step of ratchets $6 of the addresses $5, that of key chain $9 of member $8 of
-- group $7, which is NULL where there is none, and the text $11 of the ciphertext with hash $10, sent at $12 (seconds), read now
-- ($13, milliseconds). $4: our device. It returns one row.
-- why one statement: a step without its text would be a message that nobody can read any more; and one trip is enough.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
), stepped AS (
	INSERT INTO whatsmeow_sessions (our_jid, their_id, session)
	SELECT $4::text, address, ratchet FROM f, unnest($5::text[], $6::bytea[]) AS v (address, ratchet) WHERE true
	ON CONFLICT (our_jid, their_id) DO UPDATE SET session = excluded.session
), chained AS (
	INSERT INTO whatsmeow_sender_keys (our_jid, chat_id, sender_id, sender_key)
	SELECT $4::text, $7::text, $8::text, $9::bytea FROM f WHERE $7::text IS NOT NULL
	ON CONFLICT (our_jid, chat_id, sender_id) DO UPDATE SET sender_key = excluded.sender_key
)
INSERT INTO whatsmeow_event_buffer (our_jid, ciphertext_hash, plaintext, server_timestamp, insert_timestamp)
SELECT $4::text, $10::bytea, $11::bytea, $12::bigint, $13::bigint FROM f WHERE true
