-- Deletes the row of cliente $1, which was never paired, where its fence holds token ($2, $3).
-- why f: whoever has taken the cliente meanwhile has raised the fence, and may be pairing it.
-- The fence itself stays: without it, an owner that was paused since before could raise one to a token of its past.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
DELETE FROM clientes WHERE cliente = $1 AND jid IS NULL AND NOT paired AND restriction = 0 AND desired <> 'stopped' AND EXISTS (SELECT 1 FROM f)
