-- Summarizes the outbox of account $1. It returns no row if the account has never used it.
--
-- The columns are: the current time; the version; the end of the pace; the next send_at and retry_at after now; the earliest deadline;
-- and whether there are held and unreported items. Each subquery reads one entry of an index.
WITH clock AS MATERIALIZED (
	SELECT (extract(epoch FROM clock_timestamp()) * 1000000)::bigint AS now
)
SELECT clock.now, q.version, q.paced_until,
	(SELECT MIN(send_at) FROM outbox_items WHERE cliente = $1 AND finished_at = 0 AND held = false AND send_at > clock.now),
	(SELECT MIN(retry_at) FROM outbox_items WHERE cliente = $1 AND retry_at > 0 AND retry_at > clock.now),
	(SELECT MIN(deadline) FROM outbox_items WHERE cliente = $1 AND finished_at = 0),
	EXISTS (SELECT 1 FROM outbox_items WHERE cliente = $1 AND finished_at = 0 AND held = true),
	EXISTS (SELECT 1 FROM outbox_items WHERE cliente = $1 AND unreported)
FROM outbox_queues q, clock WHERE q.cliente = $1
