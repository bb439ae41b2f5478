-- Stores what the sessions of many clientes say of themselves, as JSON $4, each under the token of its own owner. $5: our process.
-- why JOIN fences: an entry whose fence holds another token writes nothing.
WITH f AS MATERIALIZED (
	SELECT l.cliente, l.snapshot
	FROM unnest($1::bigint[], $2::bigint[], $3::bigint[], $4::text[]) AS l (cliente, generation, revision, snapshot)
	JOIN fences ON fences.cliente = l.cliente AND fences.generation = l.generation AND fences.revision = l.revision
	FOR SHARE OF fences
)
INSERT INTO states (cliente, incarnation, snapshot) SELECT cliente, $5::text, snapshot FROM f WHERE true
ON CONFLICT (cliente) DO UPDATE SET incarnation = excluded.incarnation, snapshot = excluded.snapshot
