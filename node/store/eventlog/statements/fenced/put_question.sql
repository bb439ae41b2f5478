-- Stores message $5, which offers choices and was sent at time $6, as the open question in chat $4.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
INSERT INTO questions (cliente, chat, message, asked_at) SELECT $1::bigint, $4::text, $5::text, $6::bigint FROM f WHERE true
ON CONFLICT (cliente, chat) DO UPDATE SET message = excluded.message, asked_at = excluded.asked_at
