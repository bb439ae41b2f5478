-- Stores the identity keys $6 of the contacts' devices $5. $4 is the account's device.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
INSERT INTO whatsmeow_identity_keys (our_jid, their_id, identity)
SELECT $4::text, address, identity FROM f, unnest($5::text[], $6::bytea[]) AS v (address, identity) WHERE true
ON CONFLICT (our_jid, their_id) DO UPDATE SET identity = excluded.identity
