-- Marks the last $6 incoming messages up to position $5 as unread, in the chat whose addresses are $4. A row that has been read beyond
-- $5 stays as it is. Imported messages have whole seconds as positions, so a message from the same second as the first one is unread too.
--
-- If an earlier chunk has brought newer messages, the rest of that chunk's count replaces $6.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
), wanted AS MATERIALIZED (
	SELECT CASE WHEN EXISTS (
		SELECT 1 FROM messages WHERE cliente = $1 AND chat = ANY ($4::text[]) AND kind < 2 AND kind <> 1 AND position > $5::bigint AND seen
	) THEN (
		SELECT COALESCE(MAX(missing_unread), 0) FROM chats WHERE cliente = $1 AND chat = ANY ($4::text[]) AND read_position >= $5::bigint
	) ELSE $6::bigint END AS n
), unread AS MATERIALIZED (
	SELECT position FROM messages
	WHERE cliente = $1 AND chat = ANY ($4::text[]) AND kind < 2 AND kind <> 1 AND position <= $5::bigint
	ORDER BY position DESC LIMIT (SELECT n FROM wanted)
)
UPDATE chats SET read_position = (SELECT MIN(position) - 1 FROM unread), receipt_position = 0,
	missing_unread = (SELECT n FROM wanted) - (SELECT count(*) FROM unread)
WHERE cliente = $1 AND chat = ANY ($4::text[]) AND read_position >= (SELECT MIN(position) FROM unread)
	AND (read_position <= $5::bigint OR missing_unread > 0) AND EXISTS (SELECT 1 FROM f)
