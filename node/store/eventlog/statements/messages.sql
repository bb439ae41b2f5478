-- Reads the messages with the identities $2 in the log of account $1: the account's own first, then the oldest.
SELECT message, sequence, id, event, happened_at, payload, node, generation, revision, created_at
FROM (SELECT DISTINCT unnest($2::text[])) AS wanted (key),
LATERAL (SELECT * FROM events WHERE cliente = $1::bigint AND identity >= key ORDER BY identity LIMIT 1) AS e WHERE identity = key
AND event IN ('message', 'message.sent')
ORDER BY event = 'message', happened_at, sequence
