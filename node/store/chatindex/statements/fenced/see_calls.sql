-- Marks the missed calls at the addresses $4 as read, up to position $5 or to a call with one of the IDs $6.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
UPDATE missed_calls SET seen = true
WHERE cliente = $1 AND chat = ANY ($4::text[]) AND NOT seen AND EXISTS (SELECT 1 FROM f) AND (position <= $5::bigint OR position <= (
	SELECT MAX(CASE WHEN m.chat = ANY ($4::text[]) THEN m.position END) FROM (SELECT DISTINCT unnest($6::text[])) AS wanted (key),
	LATERAL (SELECT * FROM messages WHERE cliente = $1 AND message_id = key AND kind = 5 ORDER BY message_id, kind) AS m
))
