-- Returns how many logs have events after the cursor of webhook $1 of cliente $2 (0: all clientes), the number of these events as estimated
-- from their sequence numbers, and how many of the latest $3 dead letters are being retried, and how many are not.
SELECT lag.logs, lag.events, letters.retried, letters.dead
FROM (
	SELECT count(*) AS logs, COALESCE(SUM(highest - CASE WHEN cursor >= lowest THEN cursor ELSE lowest - 1 END), 0)::bigint AS events
	FROM (
		SELECT COALESCE(d.sequence, 0) AS cursor, (SELECT MIN(e.sequence) FROM events e WHERE e.cliente = f.cliente) AS lowest,
			(SELECT MAX(e.sequence) FROM events e WHERE e.cliente = f.cliente) AS highest
		FROM fences f LEFT JOIN deliveries d ON d.cliente = f.cliente AND d.webhook = $1 WHERE $2::bigint IN (0, f.cliente)
	) AS places
	WHERE highest > cursor
) AS lag, (
	SELECT COALESCE(SUM(CASE WHEN marked THEN 1 ELSE 0 END), 0) AS retried, COALESCE(SUM(CASE WHEN marked THEN 0 ELSE 1 END), 0) AS dead
	FROM (SELECT marked FROM dead_letters WHERE webhook = $1 ORDER BY number DESC LIMIT $3) AS latest
) AS letters
