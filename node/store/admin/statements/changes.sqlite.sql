-- Reads the time of the latest change, and up to $2 accounts that have changed after the time $1. The account is NULL if there are none.
SELECT CAST(COALESCE(s.latest, 0) AS TEXT), c.cliente
FROM (SELECT max(last_change) AS latest FROM clientes WHERE last_change IS NOT NULL) s LEFT JOIN (
	SELECT cliente FROM clientes WHERE last_change > CAST(NULLIF($1, '') AS INTEGER) ORDER BY last_change LIMIT $2
) c ON true
