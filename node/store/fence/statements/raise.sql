-- Raises the fence of account $1 to token ($2, $3), for process $5 of node $4. $6 lists the incarnations known to have
-- ended, with '' for "no former owner", and $7 is the current time. It returns the last owner that may have run, and
-- whether that owner has certainly stopped.
--
-- Tokens only grow: if the fence's token isn't smaller, no row is returned.
-- The previous owner may have run only if it was settled. Otherwise it never started, and its own former owner is kept.
-- The row lock waits for every write that holds a shared lock on the fence. Once the statement returns, no write under
-- a smaller token commits.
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
