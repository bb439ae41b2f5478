-- Reads account.Undelivered for webhook $1, and counts up to $2 deliveries of each state.
SELECT (SELECT count(*) FROM (SELECT 1 FROM webhook_deliveries WHERE webhook = $1 AND state = 'retrying' AND tries > 1 LIMIT $2) AS r),
	(SELECT count(*) FROM (SELECT 1 FROM webhook_deliveries WHERE webhook = $1 AND state = 'dead' LIMIT $2) AS d),
	COALESCE(latest.cliente, 0), COALESCE(latest.event, ''), COALESCE(latest.reason, ''), w.expired_events, w.expired_at
FROM webhooks w LEFT JOIN (
	SELECT cliente, event, reason FROM webhook_deliveries WHERE webhook = $1 AND (state = 'dead' OR state = 'retrying' AND tries > 1)
	ORDER BY number DESC LIMIT 1
) AS latest ON true
WHERE w.id = $1
