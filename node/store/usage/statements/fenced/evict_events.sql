-- Deletes the events with the sequence numbers $4, and records the highest one, from which readers learn of the gap.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
), noted AS (
	INSERT INTO expired (cliente, sequence)
	SELECT cliente, MAX(sequence) FROM events WHERE cliente = $1 AND sequence = ANY ($4::bigint[]) AND EXISTS (SELECT 1 FROM f)
	GROUP BY cliente
	ON CONFLICT (cliente) DO UPDATE SET sequence = excluded.sequence WHERE expired.sequence < excluded.sequence
)
DELETE FROM events WHERE cliente = $1 AND sequence = ANY ($4::bigint[]) AND EXISTS (SELECT 1 FROM f)
