-- Stores the session snapshots $4 (JSON) of many accounts, each under its owner's token. $5 is this process's
-- incarnation.
--
-- The join with fences skips an entry whose fence holds another token.
WITH f AS MATERIALIZED (
	SELECT l.cliente, l.snapshot
	FROM unnest($1::bigint[], $2::bigint[], $3::bigint[], $4::text[]) AS l (cliente, generation, revision, snapshot)
	JOIN fences ON fences.cliente = l.cliente AND fences.generation = l.generation AND fences.revision = l.revision
	FOR SHARE OF fences
)
INSERT INTO states (cliente, incarnation, snapshot) SELECT cliente, $5::text, snapshot FROM f WHERE true
ON CONFLICT (cliente) DO UPDATE SET incarnation = excluded.incarnation, snapshot = excluded.snapshot
