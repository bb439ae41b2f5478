-- Deletes up to $2 dead letters created before $1, in Unix nanoseconds. It goes webhook by webhook, because the index
-- is by webhook and time.
--
-- A delivery stays until the events that were stored before it are gone, because they could otherwise not be counted as expired. The
-- extra minute allows for the difference between its owner's clock and the database's.
--
-- CROSS JOIN makes SQLite read the tables in this order. Otherwise it would scan all dead letters.
DELETE FROM webhook_deliveries WHERE (webhook, cliente, sequence) IN (
	SELECT l.webhook, l.cliente, l.sequence FROM webhooks w CROSS JOIN webhook_deliveries l
	WHERE l.webhook = w.id AND l.number < $1::bigint AND COALESCE((
		SELECT e.created_at FROM events e WHERE e.cliente = l.cliente AND e.sequence >= l.sequence ORDER BY e.sequence LIMIT 1
	) > l.number / 1000 + 60000000, true)
	LIMIT $2
)
