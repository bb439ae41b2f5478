-- Stores an incoming event, unless it is already stored. $4, $5, $6: the sender's LID, phone number and other address,
-- each NULL if unknown; $7: the sender's message ID; $8: sequence number; $9: event ID; $10: event name; $11: time of
-- the event; $12: JSON payload; $13: protobuf message; $14: this node; $15: the message is undecryptable or
-- provisional. put_received.sql contains a copy of this statement. The caller indexes the event in the same transaction.
--
-- The identity consists of the sender and the message ID. It omits the chat, which has two addresses. It uses the LID
-- if that is known; "former" finds an event that was stored under the phone number before that.
-- whatsmeow_lid_map may yield a number that the account doesn't know. That discloses nothing, because the number only
-- leads to the account's own copy of this event.
-- The identity of an undecryptable or provisional message starts with '?', and the readable message replaces that
-- event.
-- The lookups are scalar subqueries, because other subqueries and joins scan all of the account's events while Postgres
-- estimates that there are few.
-- The CTE "given" makes the plan independent of the parameters, so Postgres plans once instead of for each event.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
), given AS MATERIALIZED (
	SELECT $4::text AS lid, $5::text AS pn, $6::text AS other, $7::text AS id, $15::boolean AS unread FROM f
), sender AS (
	SELECT given.lid,
		COALESCE(given.pn, (SELECT m.pn FROM whatsmeow_lid_map m WHERE m.lid = given.lid)) AS pn, other, id, unread
	FROM given
), k AS (
	SELECT CASE WHEN lid IS NOT NULL THEN lid || '@lid/' WHEN pn IS NOT NULL THEN pn || '@pn/' ELSE other || '/' END || id AS identity,
		CASE WHEN lid IS NOT NULL AND pn IS NOT NULL THEN pn || '@pn/' || id END AS former, unread
	FROM sender
), given_way AS (
	DELETE FROM events WHERE cliente = $1
		AND identity IN ((SELECT '?' || identity FROM k WHERE NOT unread), (SELECT '?' || former FROM k WHERE NOT unread))
)
INSERT INTO events (cliente, sequence, id, event, identity, happened_at, payload, message, node, generation, revision, created_at, indexed)
SELECT $1::bigint, $8::bigint, $9::text, $10::text, CASE WHEN unread THEN '?' ELSE '' END || identity,
	$11::bigint, $12::text, $13::bytea, $14::text, $2::bigint, $3::bigint,
	(extract(epoch FROM clock_timestamp()) * 1000000)::bigint, true
FROM k
WHERE (SELECT 1 FROM events e WHERE e.cliente = $1 AND e.identity = k.former) IS NULL
	AND (SELECT 1 FROM events e WHERE e.cliente = $1 AND e.identity = CASE WHEN k.unread THEN k.identity END) IS NULL
ON CONFLICT (cliente, identity) DO NOTHING
