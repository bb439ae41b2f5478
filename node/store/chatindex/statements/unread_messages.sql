-- Reads the last $4 unread messages of account $1 under address $2. $3 has all addresses of that chat.
SELECT m.position, m.sequence, e.payload FROM (
	SELECT position, sequence FROM messages
	WHERE cliente = $1::bigint AND chat = $2::text AND kind < 2 AND kind <> 1
		AND position > (SELECT MAX(read_position) FROM chats WHERE cliente = $1::bigint AND chat = ANY ($3::text[]))
	ORDER BY position DESC, sequence DESC LIMIT $4::bigint
) m
JOIN events e ON e.cliente = $1::bigint AND e.sequence = m.sequence
