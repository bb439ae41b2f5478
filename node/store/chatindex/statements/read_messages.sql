-- Reads the messages of account $1 with the sequence numbers $2, and the sizes of their payloads. It omits legacy messages, which have no
-- content. The last column lists the kind, sequence number and size of other events with the same ID. Within its limit it prefers
-- deletions, then edits, then the latest reactions, and then later messages. So no number of reactions can hide a deletion.
--
-- The lookups are scalar subqueries, because joins scan all of the account's rows while Postgres estimates that there are few.
-- Their order makes Postgres use the primary key of events, and the foreign key ensures that the first row is the right one.
-- The sum keeps the databases from using messages_by_chat.
SELECT m.sequence, m.position, m.chat,
	(SELECT octet_length(e.payload) FROM events e WHERE e.cliente = m.cliente AND e.sequence >= m.sequence ORDER BY e.sequence LIMIT 1),
	(SELECT json_agg(json_build_array(r.kind, r.sequence,
		(SELECT octet_length(e.payload) FROM events e WHERE e.cliente = m.cliente AND e.sequence >= r.sequence ORDER BY e.sequence LIMIT 1)))
	FROM (
		SELECT o.kind, o.sequence FROM messages o
		WHERE o.cliente = m.cliente AND o.message_id = m.message_id AND o.kind <= 4 AND (o.kind >= 2 OR o.sequence > m.sequence)
		ORDER BY o.kind DESC, o.sequence DESC LIMIT 2000
	) AS r)
FROM (SELECT DISTINCT unnest($2::bigint[])) AS wanted (key),
LATERAL (SELECT * FROM messages WHERE cliente = $1::bigint AND sequence >= key ORDER BY sequence LIMIT 1) AS m WHERE sequence = key
AND m.kind + 0 < 2 AND m.chat <> '' ORDER BY m.sequence
