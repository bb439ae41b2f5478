-- Stores $6, a plaintext or the announcement of a history chunk, for device $4 under key $5. $7 is its time in seconds,
-- and $8 the current time in milliseconds.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
INSERT INTO whatsmeow_event_buffer (our_jid, ciphertext_hash, plaintext, server_timestamp, insert_timestamp)
SELECT $4::text, $5::bytea, $6::bytea, $7::bigint, $8::bigint FROM f WHERE true
ON CONFLICT (our_jid, ciphertext_hash) DO NOTHING
