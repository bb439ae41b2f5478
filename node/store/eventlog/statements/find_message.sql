-- Reads the messages with ID $2 among the latest 10,000 events of account $1, in the order of messages.sql.
--
-- The search is bounded because no index applies: an identity begins with the sender, who is unknown here.
-- It compares with substr because LIKE ignores case on SQLite.
-- NOT LIKE is needed because a sender may choose an ID that ends with a slash and someone else's ID.
SELECT message, sequence, id, event, happened_at, payload, node, generation, revision, created_at FROM events
WHERE cliente = $1 AND sequence > (SELECT COALESCE(MAX(sequence), 0) FROM events WHERE cliente = $1) - 10000
	AND identity LIKE '%/' || $2::text AND identity NOT LIKE '%/%/%' AND substr(identity, length(identity) - length($2::text) + 1) = $2::text
	AND event IN ('message', 'message.sent')
ORDER BY event = 'message', happened_at, sequence
