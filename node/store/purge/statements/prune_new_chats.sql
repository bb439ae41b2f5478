-- Deletes up to $2 new chats that were started before $1, the oldest first.
DELETE FROM new_chats WHERE (cliente, phone, lid) IN (
	SELECT cliente, phone, lid FROM new_chats WHERE started_at < $1::bigint ORDER BY started_at LIMIT $2
)
