-- Stores the file of message $4 by sender $5 in chat $6. $7: the account sent it; $8: send time; $9: the part of the
-- message that describes the file.
--
-- An existing row is replaced, because WhatsApp gives a re-uploaded file a new path and a new lifetime.
-- If $10 is true, an existing row stays. Phones ignore a second message with the same sender and ID, so its file must
-- not replace the first.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
INSERT INTO files (cliente, id, sender, chat, mine, sent_at, message, created_at)
SELECT $1::bigint, $4::text, $5::text, $6::text, $7::boolean, $8::bigint, $9::bytea, (extract(epoch FROM clock_timestamp()) * 1000000)::bigint
FROM f WHERE true
ON CONFLICT (cliente, id, sender) DO UPDATE SET chat = excluded.chat, mine = excluded.mine, sent_at = excluded.sent_at,
	message = excluded.message, created_at = excluded.created_at
WHERE NOT $10::boolean
