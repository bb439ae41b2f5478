-- Returns the ID of a deleted webhook that still has dead letters.
--
-- The CTE "ids" takes one index lookup per webhook, however many dead letters there are.
WITH RECURSIVE ids (webhook) AS (
	SELECT MIN(webhook) FROM webhook_deliveries
	UNION ALL
	SELECT (SELECT MIN(l.webhook) FROM webhook_deliveries l WHERE l.webhook > ids.webhook) FROM ids WHERE ids.webhook IS NOT NULL
)
SELECT webhook FROM ids WHERE webhook IS NOT NULL AND NOT EXISTS (SELECT 1 FROM webhooks w WHERE w.id = ids.webhook) LIMIT 1
