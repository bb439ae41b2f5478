-- Reads up to $3 events of cliente $1 after number $2.
-- why length: what came from the outbox (move_outbox) counts as delivered. Its IDs are longer than a ULID's.
SELECT sequence, id, event, happened_at, payload, node, generation, revision, created_at
FROM events WHERE cliente = $1 AND sequence > $2 AND length(id) < 36 ORDER BY sequence LIMIT $3
