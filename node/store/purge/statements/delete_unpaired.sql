-- Deletes the row of account $1, which was never paired, if its fence holds token ($2, $3).
--
-- The fence is checked because a new owner may have raised it, and may be pairing the account.
-- The fence itself stays. Without it, an old owner that has been paused could create one with an outdated token.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
DELETE FROM clientes WHERE cliente = $1 AND jid IS NULL AND NOT paired AND restriction = 0 AND desired <> 'stopped' AND EXISTS (SELECT 1 FROM f)
