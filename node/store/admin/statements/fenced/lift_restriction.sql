-- Deletes the cliente's restriction, and the name of the device that it was put on.
-- why d: 5496dd9 left a restriction where it paired the cliente anew.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
UPDATE clientes SET jid = (SELECT d.jid FROM whatsmeow_device d WHERE d.jid = clientes.jid), restriction = 0, restriction_reason = '', restricted_at = 0
WHERE cliente = $1 AND restriction <> 0 AND EXISTS (SELECT 1 FROM f)
