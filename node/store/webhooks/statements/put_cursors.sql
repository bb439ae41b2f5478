-- Advances webhook cursors in the logs of many accounts, each under its owner's token. A cursor never moves back.
--
-- EXISTS skips webhooks that were deleted in the meantime.
WITH f AS MATERIALIZED (
	SELECT l.cliente, l.webhook, l.sequence
	FROM unnest(ARRAY(SELECT unnest($1::bigint[])), $2::bigint[], $3::bigint[], $4::text[], $5::bigint[])
		AS l (cliente, generation, revision, webhook, sequence)
	JOIN fences ON fences.cliente = l.cliente AND fences.generation = l.generation AND fences.revision = l.revision
	FOR SHARE OF fences
)
INSERT INTO webhook_cursors (cliente, webhook, sequence)
SELECT cliente, webhook, sequence FROM f WHERE EXISTS (SELECT 1 FROM webhooks w WHERE w.id = f.webhook)
ON CONFLICT (cliente, webhook) DO UPDATE SET sequence = excluded.sequence WHERE webhook_cursors.sequence < excluded.sequence
