-- Reads the last $4 incoming messages of account $1 under address $2 that need a read receipt. $3 has all addresses of that chat.
-- An imported message, which has seen set, needs one only while it counts as unread.
-- The payload is a scalar subquery for the same reason as in read_messages.sql.
SELECT m.position, m.sequence,
	(SELECT e.payload FROM events e WHERE e.cliente = m.cliente AND e.sequence >= m.sequence ORDER BY e.sequence LIMIT 1)
FROM messages m WHERE m.cliente = $1::bigint AND m.chat = $2::text AND m.kind < 2 AND m.kind <> 1 AND m.position > (
	SELECT MAX(receipt_position) FROM (SELECT DISTINCT unnest($3::text[])) AS wanted (key),
	LATERAL (SELECT * FROM chats WHERE cliente = $1::bigint AND chat >= key ORDER BY chat LIMIT 1) AS c WHERE chat = key
) AND (NOT m.seen OR m.position > (
	SELECT MAX(read_position) FROM (SELECT DISTINCT unnest($3::text[])) AS wanted (key),
	LATERAL (SELECT * FROM chats WHERE cliente = $1::bigint AND chat >= key ORDER BY chat LIMIT 1) AS c WHERE chat = key
))
ORDER BY m.position DESC, m.sequence DESC LIMIT $4::bigint
