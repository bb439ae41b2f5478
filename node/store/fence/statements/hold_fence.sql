-- Finds a row where the fence of cliente $1 holds token ($2, $3). It opens each transaction of an owner.
-- why FOR SHARE: the fence stays as it is until the transaction ends, so a successor's raise waits for that.
SELECT 1 FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
