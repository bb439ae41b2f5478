-- Increments the counter, unless that was done less than $1 microseconds ago.
--
-- BETWEEN lets the counter continue immediately if the clock was set back.
UPDATE birth SET counter = counter + 1, advanced_at = (extract(epoch FROM clock_timestamp()) * 1000000)::bigint
WHERE id = 1 AND NOT advanced_at BETWEEN (extract(epoch FROM clock_timestamp()) * 1000000)::bigint - $1::bigint
	AND (extract(epoch FROM clock_timestamp()) * 1000000)::bigint
RETURNING counter
