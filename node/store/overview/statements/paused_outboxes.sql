-- Reads the outboxes that have unfinished items, or that may start no chats at time $1 because WhatsApp has rejected one.
--
-- The columns are: the account; its label; its sending rules; the number of unfinished items; the limit for which an item waits, or '';
-- whether an item is due; and the end of the pause after a rejection.
SELECT * FROM (
	SELECT cliente, (SELECT label FROM settings s WHERE s.cliente = q.cliente) AS label,
		(SELECT sending_rules FROM settings s WHERE s.cliente = q.cliente) AS rules, open_items,
		COALESCE((SELECT waiting_for FROM outbox_items i WHERE i.cliente = q.cliente AND waiting_for <> '' AND waiting_for <> 'retry'
			ORDER BY retry_at LIMIT 1), '') AS waiting_for,
		COALESCE((SELECT send_at FROM outbox_items i WHERE i.cliente = q.cliente AND finished_at = 0 AND held = false
			ORDER BY send_at LIMIT 1) <= $1::bigint, false) AS is_due,
		COALESCE((SELECT chats_paused_until FROM clientes c WHERE c.cliente = q.cliente AND chats_limited_jid = jid), 0) AS paused_until
	FROM outbox_queues q WHERE (true)
) AS outboxes WHERE open_items > 0 OR paused_until > $1::bigint ORDER BY cliente
