-- Stores secret $8 of message $7 by sender $6 in chat $5, for $9 microseconds. An existing secret stays. $4 is the
-- account's device.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
INSERT INTO whatsmeow_message_secrets (our_jid, chat_jid, sender_jid, message_id, key, expires_at)
SELECT $4::text, $5::text, $6::text, $7::text, $8::bytea, (extract(epoch FROM clock_timestamp()) * 1000000)::bigint + $9::bigint
FROM f WHERE true
ON CONFLICT (our_jid, chat_jid, sender_jid, message_id) DO NOTHING
