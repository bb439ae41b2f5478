-- Reads the messages with the identities $2 in the log of account $1: the account's own first, then the oldest.
SELECT message, sequence, id, event, happened_at, payload, node, generation, revision, created_at FROM events
WHERE cliente = $1 AND identity = ANY ($2::text[]) AND event IN ('message', 'message.sent')
ORDER BY event = 'message', happened_at, sequence
