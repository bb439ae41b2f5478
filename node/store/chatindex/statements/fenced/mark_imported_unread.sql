-- Marks the last $6 incoming messages up to position $5 as unread, in the chat whose addresses are $4. A row that has been read beyond
-- $5 stays as it is. Imported messages have whole seconds as positions, so a message from the same second as the first one is unread too.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
), unread AS (
	SELECT position FROM messages
	WHERE cliente = $1 AND chat = ANY ($4::text[]) AND kind < 2 AND kind <> 1 AND position <= $5::bigint
	ORDER BY position DESC LIMIT $6::bigint
)
UPDATE chats SET read_position = (SELECT MIN(position) - 1 FROM unread), receipt_position = 0
WHERE cliente = $1 AND chat = ANY ($4::text[]) AND read_position BETWEEN (SELECT MIN(position) FROM unread) AND $5::bigint
	AND EXISTS (SELECT 1 FROM f)
