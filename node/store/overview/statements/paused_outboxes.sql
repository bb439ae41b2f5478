-- Reads the outboxes that have unfinished items, or that may start no chats at time $1 because WhatsApp has rejected one.
--
-- The columns are: the account; its label; its settings; the number of unfinished items; the limit for which an item waits, or '';
-- whether an item is due; the end of the pause after a rejection; the number of chats started after the time $2, with the first of
-- their times; and the plan's limit on new chats.
SELECT outboxes.*,
	(SELECT count(*) FROM new_chats n WHERE n.cliente = outboxes.cliente AND started_at > $2::bigint),
	(SELECT COALESCE(MIN(started_at), 0) FROM new_chats n WHERE n.cliente = outboxes.cliente AND started_at > $2::bigint),
	COALESCE((SELECT max_new_chats_per_day FROM plans p WHERE p.cliente = outboxes.cliente), 0)
FROM (
	SELECT cliente, (SELECT label FROM settings s WHERE s.cliente = q.cliente) AS label,
		(SELECT s.settings FROM settings s WHERE s.cliente = q.cliente) AS settings, open_items,
		COALESCE((SELECT waiting_for FROM outbox_items i WHERE i.cliente = q.cliente AND waiting_for <> '' AND waiting_for <> 'retry'
			ORDER BY retry_at LIMIT 1), '') AS waiting_for,
		COALESCE((SELECT send_at FROM outbox_items i WHERE i.cliente = q.cliente AND finished_at = 0 AND NOT paused AND held = false
			ORDER BY send_at LIMIT 1) <= $1::bigint, false) AS is_due,
		COALESCE((SELECT chats_paused_until FROM clientes c WHERE c.cliente = q.cliente AND chats_limited_jid = jid), 0) AS paused_until
	FROM outbox_queues q WHERE (true)
) AS outboxes WHERE open_items > 0 OR paused_until > $1::bigint ORDER BY cliente
