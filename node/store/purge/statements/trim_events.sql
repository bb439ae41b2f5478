-- Deletes up to $2 events, the oldest of the cliente whose log goes back furthest, where that is more than the last $1 numbers,
-- and notes their numbers.
-- why one cliente: its events are looked up in the index, whatever is known of the tables.
WITH logs AS MATERIALIZED (
	SELECT cliente, (SELECT MIN(sequence) FROM events e WHERE e.cliente = f.cliente) AS lowest,
		(SELECT MAX(sequence) FROM events e WHERE e.cliente = f.cliente) AS highest
	FROM fences f
), longest AS MATERIALIZED (
	SELECT cliente, highest - $1::bigint AS cut FROM logs WHERE highest - lowest >= $1::bigint ORDER BY highest - lowest DESC LIMIT 1
), old AS MATERIALIZED (
	SELECT cliente, sequence FROM events
	WHERE cliente = (SELECT cliente FROM longest) AND sequence <= (SELECT cut FROM longest) ORDER BY sequence LIMIT $2
), noted AS (
	INSERT INTO expired (cliente, sequence) SELECT cliente, MAX(sequence) FROM old WHERE true GROUP BY cliente
	ON CONFLICT (cliente) DO UPDATE SET sequence = excluded.sequence WHERE expired.sequence < excluded.sequence
)
DELETE FROM events WHERE (cliente, sequence) IN (SELECT cliente, sequence FROM old)
