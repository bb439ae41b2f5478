-- Reads those of the accounts $1 that are unpaired or stopped and still have something to deliver to an active webhook: an event, or a
-- pending delivery.
--
-- The || '' makes the planner use the index of pending deliveries instead of the index of all.
SELECT c.cliente FROM clientes c WHERE c.cliente = ANY ($1::bigint[])
AND (c.jid IS NULL AND c.desired <> 'deleted' OR c.desired = 'stopped') AND EXISTS (
	SELECT 1 FROM webhooks w WHERE w.active AND w.cliente IN (0, c.cliente)
	AND NOT EXISTS (SELECT 1 FROM plans p WHERE p.cliente = w.cliente AND p.suspended_at > 0) AND (EXISTS (
		SELECT 1 FROM events e WHERE e.cliente = c.cliente AND length(e.id) < 36 AND e.sequence > COALESCE(
			(SELECT d.sequence FROM webhook_cursors d WHERE d.cliente = c.cliente AND d.webhook = w.id), 0)
	) OR EXISTS (
		SELECT 1 FROM webhook_deliveries l WHERE l.cliente = c.cliente AND l.webhook || '' = w.id AND l.state <> 'dead'
	))
)
