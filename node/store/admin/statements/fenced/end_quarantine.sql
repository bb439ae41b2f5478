-- Ends the account's quarantine immediately.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
UPDATE crashes SET rests_until = (extract(epoch FROM clock_timestamp()) * 1000000)::bigint FROM f
WHERE cliente = $1 AND rests_until > (extract(epoch FROM clock_timestamp()) * 1000000)::bigint
