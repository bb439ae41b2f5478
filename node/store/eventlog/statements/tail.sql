-- Reads up to $4 events of all accounts after a position: the event with sequence number $3 of account $2, stored at
-- time $1.
--
-- created_at appears twice because the index has only that column.
SELECT cliente, sequence, id, event, happened_at, payload, node, generation, revision, created_at
FROM events WHERE created_at >= $1 AND (created_at, cliente, sequence) > ($1, $2, $3) AND length(id) < 36
ORDER BY created_at, cliente, sequence LIMIT $4
