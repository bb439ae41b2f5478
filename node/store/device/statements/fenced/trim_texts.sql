-- Deletes up to $6 texts that device $4 sent at or before time $5, in milliseconds.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
DELETE FROM whatsmeow_retry_buffer WHERE our_jid = $4 AND EXISTS (SELECT 1 FROM f) AND (chat_jid, message_id) IN (
	SELECT chat_jid, message_id FROM whatsmeow_retry_buffer WHERE our_jid = $4 AND timestamp <= $5 LIMIT $6
)
