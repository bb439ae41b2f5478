-- Raises the fence of cliente $1 to token ($2, $3), for process $5 of node $4. $6: incarnations that run nothing any more,
-- '' for that of nobody; $7: now. It returns the last owner that may have run, and whether that certainly runs no more.
-- why WHERE: a token only grows. Where the fence is not smaller, no row is returned.
-- why former: the owner before this one may have run where it was settled. Else it never began, and the one before it counts.
-- The row's lock waits for every write that holds the fence FOR SHARE: from the return on, no smaller token commits.
WITH cliente AS (
	INSERT INTO clientes (cliente, created_at) VALUES ($1, $7) ON CONFLICT (cliente) DO NOTHING
)
INSERT INTO fences (cliente, generation, revision, node, incarnation, settled)
VALUES ($1, $2, $3, $4, $5, '' = ANY ($6::text[]))
ON CONFLICT (cliente) DO UPDATE SET
	generation = excluded.generation, revision = excluded.revision, node = excluded.node, incarnation = excluded.incarnation,
	settled = CASE WHEN fences.settled THEN fences.incarnation ELSE fences.former_incarnation END = ANY ($6::text[]),
	former_generation = CASE WHEN fences.settled THEN fences.generation ELSE fences.former_generation END,
	former_revision = CASE WHEN fences.settled THEN fences.revision ELSE fences.former_revision END,
	former_node = CASE WHEN fences.settled THEN fences.node ELSE fences.former_node END,
	former_incarnation = CASE WHEN fences.settled THEN fences.incarnation ELSE fences.former_incarnation END
WHERE fences.generation < excluded.generation OR fences.generation = excluded.generation AND fences.revision < excluded.revision
RETURNING former_generation, former_revision, former_node, former_incarnation, settled
