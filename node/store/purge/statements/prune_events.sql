-- Deletes up to $2 events stored before $1, oldest first. It records their highest sequence numbers, so that those
-- aren't reused.
WITH old AS MATERIALIZED (
	SELECT cliente, sequence FROM events WHERE created_at < $1::bigint ORDER BY created_at, cliente, sequence LIMIT $2
), noted AS (
	INSERT INTO expired (cliente, sequence) SELECT cliente, MAX(sequence) FROM old WHERE true GROUP BY cliente
	ON CONFLICT (cliente) DO UPDATE SET sequence = excluded.sequence WHERE expired.sequence < excluded.sequence
)
DELETE FROM events WHERE (cliente, sequence) IN (SELECT cliente, sequence FROM old)
