-- Keeps a sent text for retry receipts. $4: device; $5: chat; $6: message ID; $7: format; $8: text; $9: current time in
-- milliseconds.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
INSERT INTO whatsmeow_retry_buffer (our_jid, chat_jid, message_id, format, plaintext, timestamp)
SELECT $4::text, $5::text, $6::text, $7::text, $8::bytea, $9::bigint FROM f WHERE true
ON CONFLICT (our_jid, chat_jid, message_id) DO UPDATE
	SET format = excluded.format, plaintext = excluded.plaintext, timestamp = excluded.timestamp
