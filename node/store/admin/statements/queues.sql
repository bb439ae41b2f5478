-- Counts, for account $1, the sends since $2 that WhatsApp hasn't acknowledged, and the dead letters.
--
-- Each count stops at $3, because callers poll every few seconds and an endpoint may be down for days.
-- CROSS JOIN makes SQLite read the tables in this order. Otherwise it would scan all dead letters.
SELECT (
	SELECT count(*) FROM (SELECT 1 FROM sends s WHERE s.cliente = $1 AND NOT s.done AND s.created_at > $2 LIMIT $3) AS sending
), (
	SELECT count(*) FROM (SELECT 1 FROM webhooks w CROSS JOIN webhook_deliveries l
		WHERE l.webhook = w.id AND l.cliente = $1 AND w.cliente IN (0, $1) AND l.state = 'dead' LIMIT $3) AS dead
)
