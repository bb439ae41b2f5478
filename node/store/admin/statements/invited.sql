-- Reads up to $3 IDs above $1, in order, that have something stored but were never linked. Each row has the label, and whether the ID
-- has settings, a webhook, a linking URL that is valid at $2, a plan, and a suspension.
--
-- Linking URLs, opt-outs and outbox items need no branch in the union, because they refer to a row of settings.
SELECT i.cliente, COALESCE(s.label, ''), COALESCE(s.settings <> '{}' OR s.label <> '' OR s.no_recover_missed, false),
	EXISTS (SELECT 1 FROM webhooks w WHERE w.cliente = i.cliente),
	EXISTS (SELECT 1 FROM link_tokens t WHERE t.cliente = i.cliente AND t.expires_at > $2),
	p.cliente IS NOT NULL, COALESCE(p.suspended_at, 0) > 0
FROM (
	SELECT cliente FROM settings WHERE cliente > $1
	UNION SELECT cliente FROM webhooks WHERE cliente > $1
	UNION SELECT cliente FROM plans WHERE cliente > $1
) i LEFT JOIN settings s ON s.cliente = i.cliente LEFT JOIN plans p ON p.cliente = i.cliente
WHERE NOT EXISTS (SELECT 1 FROM clientes c WHERE c.cliente = i.cliente AND c.paired AND c.desired <> 'deleted')
ORDER BY i.cliente LIMIT $3
