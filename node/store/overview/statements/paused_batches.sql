-- Reads the paused batches that have queued items at time $1, with the columns of expiring_batches.sql.
SELECT b.cliente, (SELECT label FROM settings s WHERE s.cliente = b.cliente), b.tag, count(*), MIN(i.deadline), MAX(i.id),
	count(*) FILTER (WHERE i.paused)
FROM (SELECT cliente, tag FROM paused_batches WHERE (true)) AS b CROSS JOIN outbox_items i
WHERE i.cliente = b.cliente AND i.tag <> '' AND i.tag = b.tag AND i.state = 'queued' AND i.paused AND i.deadline > $1::bigint
GROUP BY b.cliente, b.tag ORDER BY 5
