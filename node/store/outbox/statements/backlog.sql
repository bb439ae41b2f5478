-- Reads the number of unfinished items of account $1; the number of chats that it has started after the time $2, and the last of their
-- times; and the ends of WhatsApp's limits on its new chats.
SELECT COALESCE((SELECT open_items FROM outbox_queues WHERE cliente = $1), 0), started.chats, started.last,
	COALESCE(c.chats_locked_until, 0), COALESCE(c.chats_capped_until, 0), COALESCE(c.chats_paused_until, 0)
FROM (
	SELECT count(*) AS chats, COALESCE(MAX(started_at), 0) AS last FROM new_chats WHERE cliente = $1 AND started_at > $2
) AS started
LEFT JOIN clientes c ON c.cliente = $1 AND c.chats_limited_jid = c.jid
