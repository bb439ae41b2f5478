-- Stores the result of decrypting one message. A repeat has no effect.
-- $4: device; $5, $6: addresses and their ratchets;
-- $7, $8, $9: group, member and sender key, or NULL; $10: hash of the ciphertext; $11: plaintext; $12: send time in
-- seconds; $13: current time in milliseconds.
--
-- One statement saves round trips and is atomic: after a ratchet step without its plaintext, the message would be
-- unreadable.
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
ON CONFLICT (our_jid, ciphertext_hash) DO NOTHING
