-- Deletes the used prekey $5 of device $4.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
DELETE FROM whatsmeow_pre_keys WHERE jid = $4 AND key_id = $5 AND EXISTS (SELECT 1 FROM f)
