-- Finds a row where the fence of cliente $1 holds token ($2, $3), once every write under it has ended that is under way.
-- why FOR UPDATE: each of them keeps the fence FOR SHARE. It is a statement of its own, and no part of one that has a lock already.
SELECT 1 FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR UPDATE
