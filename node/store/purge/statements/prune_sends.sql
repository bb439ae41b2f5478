-- Deletes up to $2 sends that were stored more than $1 microseconds ago, and acknowledged that long ago or never.
--
-- The subquery reads the clock only once, so that the index on created_at can be used.
DELETE FROM sends WHERE (cliente, key) IN (
	SELECT cliente, key FROM sends
	WHERE created_at < (SELECT (extract(epoch FROM clock_timestamp()) * 1000000)::bigint - $1::bigint)
		AND sent_at < (SELECT (extract(epoch FROM clock_timestamp()) * 1000000)::bigint - $1::bigint)
	ORDER BY created_at LIMIT $2
) AND sent_at < (SELECT (extract(epoch FROM clock_timestamp()) * 1000000)::bigint - $1::bigint)
