-- Deletes up to $2 dead letters that were given up before $1, in nanoseconds since 1970, webhook by webhook, as the index is by webhook
-- and time.
-- why CROSS JOIN: it makes SQLite read the tables in this order. Otherwise it would scan all dead letters.
DELETE FROM dead_letters WHERE (webhook, cliente, sequence) IN (
	SELECT l.webhook, l.cliente, l.sequence FROM webhooks w CROSS JOIN dead_letters l WHERE l.webhook = w.id AND l.number < $1::bigint LIMIT $2
)
