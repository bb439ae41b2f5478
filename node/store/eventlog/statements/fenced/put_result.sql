-- Stores that the request under key $4 has made $5, such as a group. It is done once it is acknowledged (acknowledge.sql).
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
UPDATE sends SET message_id = $5::text FROM f WHERE cliente = $1::bigint AND key = $4::text
