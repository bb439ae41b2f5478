-- Stores an event, unless one with the same identity exists. $4: sequence number; $5: event ID; $6: event name; $7:
-- identity; $8: time of the event; $9: JSON payload; $10: this node; $11: the caller indexes the event in the same transaction.
--
-- created_at uses the database's clock, because all nodes share it and tail.sql orders the logs by it.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
INSERT INTO events (cliente, sequence, id, event, identity, happened_at, payload, node, generation, revision, created_at, indexed)
SELECT $1::bigint, $4::bigint, $5::text, $6::text, $7::text, $8::bigint, $9::text, $10::text, $2::bigint, $3::bigint,
	(extract(epoch FROM clock_timestamp()) * 1000000)::bigint, NULLIF($11::boolean, false)
FROM f WHERE true
ON CONFLICT (cliente, identity) DO NOTHING
