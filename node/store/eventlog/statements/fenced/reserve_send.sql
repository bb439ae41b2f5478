-- Reserves a send under key $4, with message ID $5 and body hash $6, at time $7. On Postgres, send.sql does this for
-- messages.
--
-- An existing row stays, so that one key means one message.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
INSERT INTO sends (cliente, key, message_id, body_hash, done, sent_at, created_at, told)
SELECT $1::bigint, $4::text, $5::text, $6::bytea, false, 0, $7::bigint, false FROM f WHERE true
ON CONFLICT (cliente, key) DO NOTHING
