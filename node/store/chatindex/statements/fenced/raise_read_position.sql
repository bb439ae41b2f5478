-- Marks chat $4 as read up to position $5, but not beyond its last message, so that a phone's clock can't affect later messages.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
UPDATE chats SET read_position = CASE WHEN last_position < $5::bigint THEN last_position ELSE $5::bigint END
WHERE cliente = $1 AND chat = $4::text AND read_position < $5::bigint AND read_position < last_position AND EXISTS (SELECT 1 FROM f)
