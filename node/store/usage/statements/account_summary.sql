-- Reads, for account $1, its device, the sequence number that all of its webhooks have passed, the size of its outbox's files, and the
-- limit of its plan.
--
-- Paused and disabled webhooks count too, because events queue for them. Without a webhook, the whole log counts as delivered.
SELECT COALESCE(c.jid, ''), COALESCE(
	(SELECT MIN(COALESCE(d.sequence, 0)) FROM webhooks w LEFT JOIN webhook_cursors d ON d.webhook = w.id AND d.cliente = $1::bigint
		WHERE w.cliente IN (0, $1::bigint)),
	(SELECT MAX(e.sequence) FROM events e WHERE e.cliente = $1::bigint), 0
), COALESCE((SELECT q.file_bytes FROM outbox_queues q WHERE q.cliente = $1::bigint), 0),
	COALESCE((SELECT p.storage_bytes FROM plans p WHERE p.cliente = $1::bigint), 0)
FROM clientes c WHERE c.cliente = $1::bigint
