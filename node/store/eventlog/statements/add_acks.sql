-- Stores message.ack events of many accounts, each under its owner's token. $4: sequence number; $5: event ID; $6:
-- message ID; $7: ack level; $8: time of the event; $9: JSON payload; $10: this node.
--
-- The IS NULL conditions skip a level if a higher one is stored, because an owner doesn't know what a former owner has
-- stored. Each level is looked up separately: with a list or a join, Postgres scans all of the account's events while
-- it estimates that there are few.
WITH f AS MATERIALIZED (
	SELECT l.*
	FROM unnest(ARRAY(SELECT unnest($1::bigint[])), $2::bigint[], $3::bigint[], $4::bigint[], $5::text[], $6::text[], $7::bigint[],
		$8::bigint[], $9::text[]) AS l (cliente, generation, revision, sequence, id, message, ack, happened_at, payload)
	JOIN fences ON fences.cliente = l.cliente AND fences.generation = l.generation AND fences.revision = l.revision
	FOR SHARE OF fences
)
INSERT INTO events (cliente, sequence, id, event, identity, happened_at, payload, node, generation, revision, created_at, indexed)
SELECT cliente, sequence, id, 'message.ack', 'ack:' || message || ':' || ack, happened_at, payload, $10::text, generation, revision,
	(extract(epoch FROM clock_timestamp()) * 1000000)::bigint, true
FROM f WHERE coalesce(
	(SELECT 1 FROM events e WHERE e.cliente = f.cliente AND e.identity = 'ack:' || f.message || ':' || (f.ack + 1)),
	(SELECT 1 FROM events e WHERE e.cliente = f.cliente AND e.identity = 'ack:' || f.message || ':' || (f.ack + 2)),
	(SELECT 1 FROM events e WHERE e.cliente = f.cliente AND e.identity = 'ack:' || f.message || ':' || (f.ack + 3)),
	(SELECT 1 FROM events e WHERE e.cliente = f.cliente AND e.identity = 'ack:' || f.message || ':' || (f.ack + 4)),
	(SELECT 1 FROM events e WHERE e.cliente = f.cliente AND e.identity = 'ack:' || f.message || ':' || (f.ack + 5))
) IS NULL
ON CONFLICT (cliente, identity) DO NOTHING
