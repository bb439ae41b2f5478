-- Stores sender key $7 of member $6 of group $5. $4 is the account's device.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
INSERT INTO whatsmeow_sender_keys (our_jid, chat_id, sender_id, sender_key) SELECT $4::text, $5::text, $6::text, $7::bytea FROM f WHERE true
ON CONFLICT (our_jid, chat_id, sender_id) DO UPDATE SET sender_key = excluded.sender_key
