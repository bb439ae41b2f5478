-- Stores that messages in chat $4 disappear after $5 seconds, as set at time $6.
--
-- A later setting is kept, because messages that were queued at WhatsApp may carry outdated ones.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
INSERT INTO timers (cliente, chat, seconds, set_at) SELECT $1::bigint, $4::text, $5::bigint, $6::bigint FROM f WHERE true
ON CONFLICT (cliente, chat) DO UPDATE SET seconds = excluded.seconds, set_at = excluded.set_at WHERE timers.set_at <= excluded.set_at
