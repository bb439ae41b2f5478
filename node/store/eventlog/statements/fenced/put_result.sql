-- Stores the result $5 of the request under key $4, such as the ID of a new group. acknowledge.sql marks the request as
-- done.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
UPDATE sends SET message_id = $5::text FROM f WHERE cliente = $1::bigint AND key = $4::text
