-- Deletes up to $2 sends that were stored from $3 until before $1, and acknowledged before $1 or never. It returns when they were stored.
--
-- prune_events.sql explains the subqueries. sent_at is checked twice, because an acknowledgment may commit in between.
DELETE FROM sends WHERE (cliente, key) IN (
	SELECT cliente, key FROM sends
	WHERE created_at >= (SELECT $3::bigint) AND created_at < (SELECT $1::bigint) AND sent_at < (SELECT $1::bigint)
	ORDER BY created_at LIMIT (SELECT $2::bigint)
) AND sent_at < (SELECT $1::bigint) RETURNING created_at
