-- Reads the messages with ID $2 from the last 10,000 numbers in the log of cliente $1, in the order of messages.sql.
-- why a bound: an identity begins with the sender, who is not known here, so that no index leads to the message.
-- why substr: LIKE ignores case on SQLite.
-- why NOT LIKE: a sender may choose an ID that ends with a slash and someone else's ID.
SELECT message, sequence, id, event, happened_at, payload, node, generation, revision, created_at FROM events
WHERE cliente = $1 AND sequence > (SELECT COALESCE(MAX(sequence), 0) FROM events WHERE cliente = $1) - 10000
	AND identity LIKE '%/' || $2::text AND identity NOT LIKE '%/%/%' AND substr(identity, length(identity) - length($2::text) + 1) = $2::text
	AND event IN ('message', 'message.sent')
ORDER BY event = 'message', happened_at, sequence
