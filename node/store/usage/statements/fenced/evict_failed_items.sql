-- Deletes the messages of the failed outbox items $4. The items stay.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
UPDATE outbox_items SET message = NULL
WHERE cliente = $1 AND id = ANY ($4::text[]) AND state IN ('failed', 'expired') AND EXISTS (SELECT 1 FROM f)
