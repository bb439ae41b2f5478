-- Reads the clientes without a device, and those that are stopped, or $1 alone unless that is 0, for which something is still to be
-- delivered to a webhook that is active: an event, or a dead letter that is to be delivered once more.
-- why || '': it makes the planner use the index of marked dead letters, not the one of all.
SELECT c.cliente FROM clientes c WHERE (c.jid IS NULL AND c.desired <> 'deleted' OR c.desired = 'stopped') AND $1::bigint IN (0, c.cliente) AND EXISTS (
	SELECT 1 FROM webhooks w WHERE w.active AND w.cliente IN (0, c.cliente) AND (EXISTS (
		SELECT 1 FROM events e WHERE e.cliente = c.cliente AND length(e.id) < 36 AND e.sequence > COALESCE(
			(SELECT d.sequence FROM deliveries d WHERE d.cliente = c.cliente AND d.webhook = w.id), 0)
	) OR EXISTS (
		SELECT 1 FROM dead_letters l WHERE l.cliente = c.cliente AND l.webhook || '' = w.id AND l.marked
	))
)
