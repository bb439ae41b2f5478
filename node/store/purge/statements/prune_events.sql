-- Deletes up to $2 events stored from $3 until before $1, oldest first, and returns them. It records their highest sequence
-- numbers, so that those aren't reused.
--
-- The subqueries hide their values from the planner. It would search the index for its first live entry to estimate the bounds, and
-- would sort all old rows if it expected fewer than the limit.
WITH old AS MATERIALIZED (
	SELECT cliente, sequence FROM events WHERE created_at >= (SELECT $3::bigint) AND created_at < (SELECT $1::bigint)
	ORDER BY created_at, cliente, sequence LIMIT (SELECT $2::bigint)
), noted AS (
	INSERT INTO expired (cliente, sequence) SELECT cliente, MAX(sequence) FROM old WHERE true GROUP BY cliente
	ON CONFLICT (cliente) DO UPDATE SET sequence = excluded.sequence WHERE expired.sequence < excluded.sequence
)
DELETE FROM events WHERE (cliente, sequence) IN (SELECT cliente, sequence FROM old)
RETURNING cliente, sequence, event, length(id) >= 36, created_at
