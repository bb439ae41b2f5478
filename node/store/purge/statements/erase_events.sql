-- Deletes up to $2 events of account $1, oldest first, except for the last event.
--
-- The last event has the highest sequence number, at which the log continues if the account's ID is used again.
DELETE FROM events WHERE cliente = $1 AND sequence IN (
	SELECT sequence FROM events WHERE cliente = $1 AND sequence < (SELECT MAX(sequence) FROM events WHERE cliente = $1)
	ORDER BY sequence LIMIT $2
)
