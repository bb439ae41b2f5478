-- Marks chat $4 as read up to position $5, but not beyond its last message, so that a phone's clock can't affect later messages.
-- Read receipts were sent up to position $6, which is $5 or 0.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
UPDATE chats SET
	read_position = CASE WHEN read_position >= $5::bigint OR read_position >= last_position THEN read_position
		WHEN last_position < $5::bigint THEN last_position ELSE $5::bigint END,
	receipt_position = CASE WHEN receipt_position >= $6::bigint THEN receipt_position
		WHEN last_position < $6::bigint THEN last_position ELSE $6::bigint END
WHERE cliente = $1 AND chat = $4::text AND (read_position < $5::bigint AND read_position < last_position OR receipt_position < $6::bigint)
	AND EXISTS (SELECT 1 FROM f)
