-- Rewrites a row without changing it, to check that the database accepts writes by this owner.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
UPDATE clientes SET created_at = created_at FROM f WHERE cliente = $1
