-- Creates the cursors of webhook $1 in the log of account $2 (0: all accounts). Delivery begins with event $3, or after
-- the last event if there is no such event.
--
-- Only accounts with a fence get a cursor. Others have no events, and a log without a cursor is read in full.
-- A cursor is capped at the end of the log, because it would otherwise skip future events, and cursors never move back.
INSERT INTO webhook_cursors (cliente, webhook, sequence)
SELECT cliente, $1::text, CASE WHEN $3::bigint BETWEEN 1 AND present THEN $3::bigint - 1 ELSE present END
FROM (
	SELECT f.cliente, COALESCE((SELECT MAX(e.sequence) FROM events e WHERE e.cliente = f.cliente),
		(SELECT x.sequence FROM expired x WHERE x.cliente = f.cliente), 0) AS present
	FROM fences f WHERE f.cliente BETWEEN $2::bigint AND CASE WHEN $2::bigint = 0 THEN 9223372036854775807 ELSE $2::bigint END
) AS logs
