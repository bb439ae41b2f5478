-- Deletes the file references with the IDs $4 that were stored before $5. The "+ 0" rules out the index by time, which has all accounts.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
DELETE FROM files WHERE cliente = $1 AND id = ANY ($4::text[]) AND created_at + 0 < $5::bigint AND EXISTS (SELECT 1 FROM f)
