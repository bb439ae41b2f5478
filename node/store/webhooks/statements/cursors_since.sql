-- Returns, for the log of account $1 (0: all accounts), the sequence number before the first event stored at or after
-- $2.
--
-- Logs are ordered by time, so the CTE "span" does a binary search, which takes 20 lookups in a million events.
-- Accounts without a fence are skipped, because they have no events.
WITH RECURSIVE places (cliente, sequence, span) AS (
	SELECT f.cliente, (SELECT MIN(e.sequence) - 1 FROM events e WHERE e.cliente = f.cliente),
		COALESCE((SELECT MAX(e.sequence) FROM events e WHERE e.cliente = f.cliente)
			- (SELECT MIN(e.sequence) - 1 FROM events e WHERE e.cliente = f.cliente), 0)
	FROM fences f WHERE f.cliente BETWEEN $1::bigint AND CASE WHEN $1::bigint = 0 THEN 9223372036854775807 ELSE $1::bigint END
	UNION ALL
	SELECT p.cliente, CASE WHEN (
		SELECT e.created_at FROM events e WHERE e.cliente = p.cliente AND e.sequence <= p.sequence + (p.span + 1) / 2
		ORDER BY e.sequence DESC LIMIT 1
	) < $2::bigint THEN p.sequence + (p.span + 1) / 2 ELSE p.sequence END, p.span / 2
	FROM places p WHERE p.span > 0
)
SELECT p.cliente, COALESCE(p.sequence, (SELECT x.sequence FROM expired x WHERE x.cliente = p.cliente), 0) FROM places p WHERE p.span = 0
