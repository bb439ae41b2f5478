-- Deletes up to $2 events of cliente $1, the oldest first, but for the last one.
-- why not the last: it has the log's highest number, which goes on if the name is used again.
DELETE FROM events WHERE cliente = $1 AND sequence IN (
	SELECT sequence FROM events WHERE cliente = $1 AND sequence < (SELECT MAX(sequence) FROM events WHERE cliente = $1)
	ORDER BY sequence LIMIT $2
)
