-- Keeps a text that was sent for retry receipts: of chat $5 and ID $6, in format $7, as $8, now ($9, milliseconds).
-- $4: our device.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
INSERT INTO whatsmeow_retry_buffer (our_jid, chat_jid, message_id, format, plaintext, timestamp)
SELECT $4::text, $5::text, $6::text, $7::text, $8::bytea, $9::bigint FROM f WHERE true
ON CONFLICT (our_jid, chat_jid, message_id) DO UPDATE
	SET format = excluded.format, plaintext = excluded.plaintext, timestamp = excluded.timestamp
