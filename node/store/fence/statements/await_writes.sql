-- Waits for all writes in progress under the fence of account $1, and returns a row if the fence holds token ($2, $3).
--
-- Each write holds a shared lock on the fence, so the exclusive lock waits for them. Run this statement on its own,
-- never in a transaction that already has a lock.
SELECT 1 FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR UPDATE
