-- Moves outbox item $4 to the state sending, for the send with message ID $5. A queued item gets at least $6
-- microseconds to finish. No row is written if the item is finished, paused, past its deadline, or deleted.
-- On Postgres, send.sql does this.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
), clock AS (
	SELECT (extract(epoch FROM clock_timestamp()) * 1000000)::bigint AS now
)
UPDATE outbox_items SET state = 'sending', message_id = COALESCE(NULLIF(message_id, ''), $5::text),
	deadline = CASE WHEN state = 'queued' AND deadline < (SELECT now FROM clock) + $6::bigint
		THEN (SELECT now FROM clock) + $6::bigint ELSE deadline END
WHERE cliente = $1 AND id = $4::text AND NOT paused
	AND (state = 'sending' OR state = 'queued' AND deadline > (SELECT now FROM clock)) AND EXISTS (SELECT 1 FROM f)
