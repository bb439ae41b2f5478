-- Stores where the file of message $4 by $5 in chat $6 is. $7: the account has sent it; $8: when it was sent; $9: the message's part.
-- why the update: WhatsApp gives a file that was uploaded again another path, and keeps it anew.
-- why $10: it keeps an existing row. Phones ignore a second message with the same sender and ID, so its file must not replace the first.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
INSERT INTO files (cliente, id, sender, chat, mine, sent_at, message, created_at)
SELECT $1::bigint, $4::text, $5::text, $6::text, $7::boolean, $8::bigint, $9::bytea, (extract(epoch FROM clock_timestamp()) * 1000000)::bigint
FROM f WHERE true
ON CONFLICT (cliente, id, sender) DO UPDATE SET chat = excluded.chat, mine = excluded.mine, sent_at = excluded.sent_at,
	message = excluded.message, created_at = excluded.created_at
WHERE NOT $10::boolean
