-- Deletes up to $2 of the oldest events of account $1, up to sequence number $3. It records their highest sequence number, and returns
-- them. prune_events.sql explains the subqueries.
WITH old AS MATERIALIZED (
	SELECT cliente, sequence FROM events
	WHERE cliente = (SELECT $1::bigint) AND sequence <= (SELECT $3::bigint) ORDER BY sequence LIMIT $2
), noted AS (
	INSERT INTO expired (cliente, sequence) SELECT cliente, MAX(sequence) FROM old WHERE true GROUP BY cliente
	ON CONFLICT (cliente) DO UPDATE SET sequence = excluded.sequence WHERE expired.sequence < excluded.sequence
)
DELETE FROM events WHERE (cliente, sequence) IN (SELECT cliente, sequence FROM old)
RETURNING cliente, sequence, event, length(id) >= 36, created_at
