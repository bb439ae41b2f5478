-- Deletes up to $2 dead letters created before $1, in Unix nanoseconds. It goes webhook by webhook, because the index
-- is by webhook and time.
--
-- CROSS JOIN makes SQLite read the tables in this order. Otherwise it would scan all dead letters.
DELETE FROM webhook_deliveries WHERE (webhook, cliente, sequence) IN (
	SELECT l.webhook, l.cliente, l.sequence FROM webhooks w CROSS JOIN webhook_deliveries l WHERE l.webhook = w.id AND l.number < $1::bigint LIMIT $2
)
