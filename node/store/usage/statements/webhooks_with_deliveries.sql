-- Reads the webhooks that have deliveries of account $1. Those of deleted webhooks don't count, because the cleanup deletes them.
SELECT w.id FROM webhooks w WHERE w.cliente IN (0, $1::bigint)
	AND (SELECT l.sequence FROM webhook_deliveries l WHERE l.webhook = w.id AND l.cliente = $1::bigint ORDER BY l.sequence LIMIT 1) IS NOT NULL
