-- Advances the counter, unless that was done less than $1 microseconds ago.
-- why BETWEEN: after the clock was set back, the counter goes on at once.
UPDATE birth SET counter = counter + 1, counted_at = (extract(epoch FROM clock_timestamp()) * 1000000)::bigint
WHERE id = 1 AND NOT counted_at BETWEEN (extract(epoch FROM clock_timestamp()) * 1000000)::bigint - $1::bigint
	AND (extract(epoch FROM clock_timestamp()) * 1000000)::bigint
RETURNING counter
