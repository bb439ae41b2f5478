-- Deletes the open question in the chat with the addresses $4, because the account has sent a later message there.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
DELETE FROM questions WHERE cliente = $1 AND chat = ANY ($4::text[]) AND EXISTS (SELECT 1 FROM f)
