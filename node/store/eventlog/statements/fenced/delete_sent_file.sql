-- Deletes the file of the account's own message $4.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
DELETE FROM files WHERE cliente = $1 AND id = $4::text AND mine AND EXISTS (SELECT 1 FROM f)
