-- Stores $5 as the end of the limit on new chats whose kind is $4 (account.ChatLimit).
--
-- chats_limited_jid ties the limits to the linked device. A link of the same number moves them to its device.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
UPDATE clientes SET chats_limited_jid = jid,
	chats_locked_until = CASE WHEN $4::text = 'reachout' THEN $5::bigint WHEN chats_limited_jid = jid THEN chats_locked_until ELSE 0 END,
	chats_capped_until = CASE WHEN $4::text = 'quota' THEN $5::bigint WHEN chats_limited_jid = jid THEN chats_capped_until ELSE 0 END,
	chats_paused_until = CASE WHEN $4::text = 'pause' THEN $5::bigint WHEN chats_limited_jid = jid THEN chats_paused_until ELSE 0 END
WHERE cliente = $1 AND jid IS NOT NULL AND EXISTS (SELECT 1 FROM f)
