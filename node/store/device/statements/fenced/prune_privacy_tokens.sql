-- Deletes the privacy tokens of device $4 that are older than $5, in seconds since 1970.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
DELETE FROM whatsmeow_privacy_tokens WHERE our_jid = $4 AND timestamp < $5 AND EXISTS (SELECT 1 FROM f)
