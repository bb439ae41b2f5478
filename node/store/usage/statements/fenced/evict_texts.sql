-- Deletes the texts that device $5 sent at the times $4, in milliseconds.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
DELETE FROM whatsmeow_retry_buffer WHERE our_jid = $5::text AND timestamp = ANY ($4::bigint[]) AND EXISTS (SELECT 1 FROM f)
