-- Deletes the oldest $2 dead letters of webhook $1, if that webhook was deleted.
--
-- MIN adds a second bound, so that Postgres expects few rows and uses the index.
DELETE FROM webhook_deliveries WHERE webhook = $1 AND NOT EXISTS (SELECT 1 FROM webhooks w WHERE w.id = $1) AND number BETWEEN (
	SELECT MIN(l.number) FROM webhook_deliveries l WHERE l.webhook = $1
) AND (
	SELECT MAX(number) FROM (SELECT l.number FROM webhook_deliveries l WHERE l.webhook = $1 ORDER BY l.number LIMIT $2) AS oldest
)
