-- Reads up to $3 events of account $1 after sequence number $2.
--
-- The length check skips events moved by move_legacy, which count as delivered. Their IDs are longer than a ULID.
SELECT sequence, id, event, happened_at, payload, node, generation, revision, created_at
FROM events WHERE cliente = $1 AND sequence > $2 AND length(id) < 36 ORDER BY sequence LIMIT $3
