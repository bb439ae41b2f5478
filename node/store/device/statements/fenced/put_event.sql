-- Stores an incoming event as number $8, once however often it comes. $4: the sender's LID, $5: the phone number, $6: any
-- other address, NULL where it is none or not known; $7: the ID that the sender has given it; $9: the event's own ID; $10: what
-- it is; $11: when it happened; $12: JSON; $13: the message; $14: our node; $15: it could not be read.
-- why identity: the sender and its ID, never the chat, which has two addresses. The LID counts where it is known; an event
--   that was stored under the phone number, before the LID was known, is found as former.
-- why the map: it only leads to the account's own copy of this event, so it may name a number that the account doesn't know.
-- why '?': what could not be read has an identity beside that of the message, and gives way to it.
-- why subqueries of one value: others, and joins, read all the cliente's events for as long as Postgres takes them for few.
-- why given: the plan does not depend on what is given, so Postgres makes it once, and not for each event.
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
INSERT INTO events (cliente, sequence, id, event, identity, happened_at, payload, message, node, generation, revision, created_at)
SELECT $1::bigint, $8::bigint, $9::text, $10::text, CASE WHEN unread THEN '?' ELSE '' END || identity,
	$11::bigint, $12::text, $13::bytea, $14::text, $2::bigint, $3::bigint,
	(extract(epoch FROM clock_timestamp()) * 1000000)::bigint
FROM k
WHERE (SELECT 1 FROM events e WHERE e.cliente = $1 AND e.identity = k.former) IS NULL
	AND (SELECT 1 FROM events e WHERE e.cliente = $1 AND e.identity = CASE WHEN k.unread THEN k.identity END) IS NULL
ON CONFLICT (cliente, identity) DO NOTHING
