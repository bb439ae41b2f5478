-- Stores $5 as the subject of group $4.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
UPDATE chats SET name = $5::text WHERE cliente = $1 AND chat = $4::text AND EXISTS (SELECT 1 FROM f)
