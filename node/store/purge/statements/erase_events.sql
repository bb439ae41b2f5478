-- Deletes up to $2 events of account $1, oldest first, and returns them. It records their highest sequence number, at which the log
-- continues if the account's ID is used again.
WITH old AS MATERIALIZED (
	SELECT cliente, sequence FROM events WHERE cliente = $1::bigint ORDER BY sequence LIMIT $2
), noted AS (
	INSERT INTO expired (cliente, sequence) SELECT cliente, MAX(sequence) FROM old WHERE true GROUP BY cliente
	ON CONFLICT (cliente) DO UPDATE SET sequence = excluded.sequence WHERE expired.sequence < excluded.sequence
)
DELETE FROM events WHERE cliente = $1::bigint AND sequence IN (SELECT sequence FROM old)
RETURNING cliente, sequence, event, length(id) >= 36, created_at
