-- Deletes up to $2 files that were stored from $3 until before $1, the oldest first, and returns their times.
--
-- prune_events.sql explains the subqueries.
DELETE FROM files WHERE (cliente, id, sender) IN (
	SELECT cliente, id, sender FROM files WHERE created_at >= (SELECT $3::bigint) AND created_at < (SELECT $1::bigint)
	ORDER BY created_at LIMIT (SELECT $2::bigint)
) RETURNING created_at
