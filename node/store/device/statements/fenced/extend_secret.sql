-- Keeps the secret of message $7 by sender $6 in chat $5 for another $8 microseconds, starting now. $4 is the account's
-- device.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
UPDATE whatsmeow_message_secrets SET expires_at = (extract(epoch FROM clock_timestamp()) * 1000000)::bigint + $8::bigint
WHERE our_jid = $4 AND chat_jid = $5 AND sender_jid = $6 AND message_id = $7 AND EXISTS (SELECT 1 FROM f)
