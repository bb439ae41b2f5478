-- Reads the delivery levels that the log of account $1 has for the sent message $3. $2 has the identities of its event, which is level 0,
-- and of its possible receipts.
SELECT CASE WHEN identity = 'sent:' || $3::text THEN '0' ELSE substr(identity, length('ack:' || $3::text || ':') + 1) END, happened_at
FROM (SELECT DISTINCT unnest($2::text[])) AS wanted (key),
LATERAL (SELECT * FROM events WHERE cliente = $1::bigint AND identity >= key ORDER BY identity LIMIT 1) AS e WHERE identity = key
