-- Stores an event as number $4, unless one of identity $7 is there already. $5: its own ID; $6: what it is; $8: when it happened;
-- $9: JSON; $10: our node.
-- why clock_timestamp: the database's clock is one for all nodes, and readers of all logs go by it (tail.sql).
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
INSERT INTO events (cliente, sequence, id, event, identity, happened_at, payload, node, generation, revision, created_at)
SELECT $1::bigint, $4::bigint, $5::text, $6::text, $7::text, $8::bigint, $9::text, $10::text, $2::bigint, $3::bigint,
	(extract(epoch FROM clock_timestamp()) * 1000000)::bigint
FROM f WHERE true
ON CONFLICT (cliente, identity) DO NOTHING
