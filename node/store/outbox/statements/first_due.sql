-- Returns the earliest time at which account $1 may have work, or NULL if it has none. Held and unreported items count as due long ago.
SELECT MIN(at) FROM (
	SELECT MIN(send_at) AS at FROM outbox_items WHERE cliente = $1 AND finished_at = 0 AND held = false
	UNION ALL SELECT 0 WHERE EXISTS (SELECT 1 FROM outbox_items WHERE cliente = $1 AND finished_at = 0 AND held = true)
	UNION ALL SELECT 0 WHERE EXISTS (SELECT 1 FROM outbox_items WHERE cliente = $1 AND unreported)
) AS times
