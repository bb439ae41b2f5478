-- Reads what webhooks still have to get of the logs of the accounts $1, up to the last deleted event. A row is either a cursor, whose
-- list of events is empty, or a delivery. One statement reads both, so that it can't miss an event that is just becoming a delivery.
--
-- CROSS JOIN makes SQLite read the tables in this order.
WITH readers AS MATERIALIZED (
	SELECT w.id, x.cliente, x.sequence AS highest
	FROM expired x CROSS JOIN webhooks w WHERE x.cliente = ANY ($1::bigint[]) AND w.cliente IN (0, x.cliente)
)
SELECT r.id, r.cliente, COALESCE(c.sequence, 0), '[]'
FROM readers r LEFT JOIN webhook_cursors c ON c.cliente = r.cliente AND c.webhook = r.id WHERE COALESCE(c.sequence, 0) < r.highest
UNION ALL
SELECT r.id, r.cliente, d.sequence, d.events
FROM readers r CROSS JOIN webhook_deliveries d WHERE d.webhook = r.id AND d.cliente = r.cliente AND d.sequence <= r.highest
