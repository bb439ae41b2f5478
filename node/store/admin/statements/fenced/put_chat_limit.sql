-- Stores $5 as the end of the exhausted quota of new chats if $4 is true, and otherwise as the end of the lock on new
-- chats.
--
-- chats_limited_jid ties the limits to the linked device, because older nodes link another one without clearing them.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
UPDATE clientes SET chats_limited_jid = jid,
	chats_locked_until = CASE WHEN NOT $4::boolean THEN $5::bigint WHEN chats_limited_jid = jid THEN chats_locked_until ELSE 0 END,
	chats_capped_until = CASE WHEN $4::boolean THEN $5::bigint WHEN chats_limited_jid = jid THEN chats_capped_until ELSE 0 END
WHERE cliente = $1 AND jid IS NOT NULL AND EXISTS (SELECT 1 FROM f)
