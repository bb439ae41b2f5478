-- Measures the backlog of webhook $1 for account $2 (0: all accounts). It returns how many logs have events after their
-- cursor, and the number of those events as estimated by sequence number. The accounts are selected as a range, so that
-- the index finds a single one. A restore skips $3 numbers.
SELECT count(*) AS logs,
	COALESCE(SUM((highest - CASE WHEN cursor >= lowest THEN cursor ELSE lowest - 1 END) % $3::bigint), 0)::bigint AS events
FROM (
	SELECT COALESCE(d.sequence, 0) AS cursor, (SELECT MIN(e.sequence) FROM events e WHERE e.cliente = f.cliente) AS lowest,
		(SELECT MAX(e.sequence) FROM events e WHERE e.cliente = f.cliente) AS highest
	FROM fences f LEFT JOIN webhook_cursors d ON d.cliente = f.cliente AND d.webhook = $1
	WHERE f.cliente BETWEEN $2::bigint AND CASE WHEN $2::bigint = 0 THEN 9223372036854775807 ELSE $2::bigint END
) AS places
WHERE highest > cursor
