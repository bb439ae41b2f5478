-- Deletes up to $2 files that were stored before $1, the oldest first.
DELETE FROM files WHERE (cliente, id, sender) IN (
	SELECT cliente, id, sender FROM files WHERE created_at < $1::bigint ORDER BY created_at LIMIT $2
)
