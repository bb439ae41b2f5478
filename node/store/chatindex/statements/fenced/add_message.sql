-- Indexes the event with sequence number $4, which the same transaction has stored. $5 to $9: see Entry.Args. It runs only on SQLite;
-- put_received.sql and send.sql do the same on Postgres.
--
-- SQLite's clock counts milliseconds. The position is raised above that of the previous row, because an incoming message with the same
-- position as an outgoing one would count as read.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
INSERT INTO messages (cliente, sequence, chat, message_id, kind, seen, position)
SELECT $1::bigint, $4::bigint, $5::text, $6::text, $7::bigint, $8::boolean, CASE WHEN $9::boolean THEN min(happened_at, created_at)
	ELSE max(created_at, COALESCE((SELECT position + 1 FROM messages WHERE cliente = $1 ORDER BY sequence DESC LIMIT 1), 0)) END
FROM f, events WHERE cliente = $1 AND sequence = $4
