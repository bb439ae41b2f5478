-- Stores $8 prekeys of device $4, with IDs starting at $5. $6 has their private keys, 32 bytes each, and $7 marks them
-- as uploaded. $9 is NULL, or has their sealed forms, $10 bytes each; $6 then consists of zeros.
--
-- The keys are a single value because the database splits it faster than it binds the 812 parameters of a first login.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
), numbers AS (
	WITH RECURSIVE n (i) AS (SELECT 0 UNION ALL SELECT i + 1 FROM n WHERE i + 1 < $8::bigint) SELECT i FROM n
)
INSERT INTO whatsmeow_pre_keys (jid, key_id, key, uploaded, sealed)
SELECT $4::text, $5::bigint + i, substr($6::bytea, 32 * i + 1, 32), $7::boolean, substr($9::bytea, $10::integer * i + 1, $10::integer)
FROM f, numbers
