-- Reads up to $3 batches with items that are due or paused at time $1, and expire within $2 microseconds.
--
-- The columns are: the account; its label; the tag; the number of those items; their earliest deadline; their last ID; and how many of
-- them are paused.
SELECT q.cliente, (SELECT label FROM settings s WHERE s.cliente = q.cliente), i.tag, count(*), MIN(i.deadline), MAX(i.id),
	count(*) FILTER (WHERE i.paused)
FROM (SELECT cliente FROM outbox_queues WHERE open_items > 0 AND (true)) AS q CROSS JOIN outbox_items i
WHERE i.cliente = q.cliente AND i.finished_at = 0 AND i.message IS NOT NULL
	AND i.deadline > $1::bigint AND i.deadline <= $1::bigint + $2::bigint
	AND i.state = 'queued' AND length(i.tag) > 0 AND (i.paused OR i.send_at <= $1::bigint)
GROUP BY q.cliente, i.tag ORDER BY 5 LIMIT $3::bigint
