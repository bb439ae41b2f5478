-- Deletes up to $2 of the oldest events of the account with the longest log, if that log spans more than $1 sequence
-- numbers. It records their highest sequence number.
--
-- It handles a single account so that the index is used, whatever the table statistics say.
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
