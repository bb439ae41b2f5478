-- Returns a row if the fence of account $1 holds token ($2, $3). Every transaction of an owner starts with this
-- statement.
--
-- The shared lock keeps the fence unchanged until the transaction ends, so a successor's raise waits for the
-- transaction.
SELECT 1 FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
