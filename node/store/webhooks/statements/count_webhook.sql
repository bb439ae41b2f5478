-- Reads up to $4 events of each log that webhook $1 of account $2 (0: all accounts) has not received. It returns their
-- number, and the number of those with a name in $3.
--
-- It reads one log at a time, because Postgres would otherwise scan the whole table.
SELECT COALESCE(SUM((
	SELECT count(*) FROM (
		SELECT 1 FROM events e WHERE e.cliente = f.cliente AND e.sequence > COALESCE(d.sequence, 0) ORDER BY e.sequence LIMIT $4
	) AS following
)), 0)::bigint, COALESCE(SUM((
	SELECT count(*) FROM (
		SELECT e.id, e.event FROM events e WHERE e.cliente = f.cliente AND e.sequence > COALESCE(d.sequence, 0) ORDER BY e.sequence LIMIT $4
	) AS following WHERE length(id) < 36 AND event = ANY ($3::text[])
)), 0)::bigint
FROM fences f LEFT JOIN webhook_cursors d ON d.cliente = f.cliente AND d.webhook = $1
WHERE f.cliente BETWEEN $2::bigint AND CASE WHEN $2::bigint = 0 THEN 9223372036854775807 ELSE $2::bigint END
