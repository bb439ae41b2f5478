-- Stores the event message.ack of messages of many clientes, each under the token of its own owner: that message $6 has got as far
-- as $7. $4: its number, $5: its ID, $8: when it happened, $9: JSON, $10: our node.
-- why IS NULL: an owner does not know what a former one has stored. Once a higher ack is there, a lower one says nothing. Each
--   is looked up by itself: for a list, or in a join, Postgres reads all the cliente's events as long as it takes them for few.
WITH f AS MATERIALIZED (
	SELECT l.*
	FROM unnest($1::bigint[], $2::bigint[], $3::bigint[], $4::bigint[], $5::text[], $6::text[], $7::bigint[], $8::bigint[], $9::text[])
		AS l (cliente, generation, revision, sequence, id, message, ack, happened_at, payload)
	JOIN fences ON fences.cliente = l.cliente AND fences.generation = l.generation AND fences.revision = l.revision
	FOR SHARE OF fences
)
INSERT INTO events (cliente, sequence, id, event, identity, happened_at, payload, node, generation, revision, created_at)
SELECT cliente, sequence, id, 'message.ack', 'ack:' || message || ':' || ack, happened_at, payload, $10::text, generation, revision,
	(extract(epoch FROM clock_timestamp()) * 1000000)::bigint
FROM f WHERE coalesce(
	(SELECT 1 FROM events e WHERE e.cliente = f.cliente AND e.identity = 'ack:' || f.message || ':' || (f.ack + 1)),
	(SELECT 1 FROM events e WHERE e.cliente = f.cliente AND e.identity = 'ack:' || f.message || ':' || (f.ack + 2)),
	(SELECT 1 FROM events e WHERE e.cliente = f.cliente AND e.identity = 'ack:' || f.message || ':' || (f.ack + 3)),
	(SELECT 1 FROM events e WHERE e.cliente = f.cliente AND e.identity = 'ack:' || f.message || ':' || (f.ack + 4)),
	(SELECT 1 FROM events e WHERE e.cliente = f.cliente AND e.identity = 'ack:' || f.message || ':' || (f.ack + 5))
) IS NULL
ON CONFLICT (cliente, identity) DO NOTHING
