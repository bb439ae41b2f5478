-- Creates the cursors of webhook $1 in the log of cliente $2 (0: all clientes). Delivery begins with event $3, or after the last event if
-- there is no such event.
-- why fences: a cliente without a fence has no events, and a log without a cursor is read from its beginning.
-- why present: a cursor beyond the end would skip future events, and cursors never go back.
INSERT INTO deliveries (cliente, webhook, sequence)
SELECT cliente, $1::text, CASE WHEN $3::bigint BETWEEN 1 AND present THEN $3::bigint - 1 ELSE present END
FROM (
	SELECT f.cliente, COALESCE((SELECT MAX(e.sequence) FROM events e WHERE e.cliente = f.cliente),
		(SELECT x.sequence FROM expired x WHERE x.cliente = f.cliente), 0) AS present
	FROM fences f WHERE $2::bigint IN (0, f.cliente)
) AS logs
