-- Reads up to $4 events of all clientes after one that was stored at $1: number $3 of cliente $2.
-- why created_at twice: the index has that column alone.
SELECT cliente, sequence, id, event, happened_at, payload, node, generation, revision, created_at
FROM events WHERE created_at >= $1 AND (created_at, cliente, sequence) > ($1, $2, $3) AND length(id) < 36
ORDER BY created_at, cliente, sequence LIMIT $4
