-- Stores the push name $6 or the business name $7 of contact $5; the other one is NULL. $4 is the account's device. It writes no row if
-- the contact has that name already.
WITH f AS MATERIALIZED (
	SELECT 1 AS one FROM fences WHERE cliente = $1 AND generation = $2 AND revision = $3 FOR SHARE
)
INSERT INTO whatsmeow_contacts AS c (our_jid, their_jid, push_name, business_name)
SELECT $4::text, $5::text, $6::text, $7::text FROM f WHERE true
ON CONFLICT (our_jid, their_jid) DO UPDATE
	SET push_name = COALESCE(excluded.push_name, c.push_name), business_name = COALESCE(excluded.business_name, c.business_name)
	WHERE excluded.push_name <> COALESCE(c.push_name, '') OR excluded.business_name <> COALESCE(c.business_name, '')
