-- Deletes the account's restriction, and the JID of the restricted device.
--
-- The JID is kept if its device exists, because release 5496dd9 left the restriction in place when it paired an account
-- again.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
UPDATE clientes SET jid = (SELECT d.jid FROM whatsmeow_device d WHERE d.jid = clientes.jid), restriction = 0, restriction_reason = '', restricted_at = 0
WHERE cliente = $1 AND restriction <> 0 AND EXISTS (SELECT 1 FROM f)
