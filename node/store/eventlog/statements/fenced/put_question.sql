-- Stores that the last message of the account in chat $4 is $5, which offers choices. $6: when it was asked.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
INSERT INTO questions (cliente, chat, message, asked_at) SELECT $1::bigint, $4::text, $5::text, $6::bigint FROM f WHERE true
ON CONFLICT (cliente, chat) DO UPDATE SET message = excluded.message, asked_at = excluded.asked_at
