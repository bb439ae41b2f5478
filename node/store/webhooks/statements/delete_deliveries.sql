-- Deletes deliveries of many accounts, each under its owner's token.
WITH f AS MATERIALIZED (
	SELECT l.cliente, l.webhook, l.sequence
	FROM unnest($1::bigint[], $2::bigint[], $3::bigint[], $4::text[], $5::bigint[]) AS l (cliente, generation, revision, webhook, sequence)
	JOIN fences ON fences.cliente = l.cliente AND fences.generation = l.generation AND fences.revision = l.revision
	FOR SHARE OF fences
)
DELETE FROM webhook_deliveries WHERE (webhook, cliente, sequence) IN (SELECT webhook, cliente, sequence FROM f)
