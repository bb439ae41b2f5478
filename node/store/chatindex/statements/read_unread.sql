-- Counts the unread messages in the chats $2 of account $1, up to $4 each. Messages up to the position $3 count as read.
-- The inner order makes Postgres use messages_by_chat whatever its statistics say.
SELECT c.chat, (SELECT count(*) FROM (
	SELECT 1 FROM messages m WHERE m.cliente = c.cliente AND m.chat = c.chat AND m.kind < 2 AND m.kind <> 1
		AND m.position > CASE WHEN c.read_position > $3::bigint THEN c.read_position ELSE $3::bigint END
	ORDER BY m.position LIMIT $4::bigint
) AS unread)
FROM (SELECT DISTINCT unnest($2::text[])) AS wanted (key),
LATERAL (SELECT * FROM chats WHERE cliente = $1::bigint AND chat >= key ORDER BY chat LIMIT 1) AS c WHERE chat = key ORDER BY c.chat
