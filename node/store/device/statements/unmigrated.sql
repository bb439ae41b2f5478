-- Reads those of the Signal users $2 for whom device $1 has a ratchet, an identity key or a sender key. Each user ends with a colon.
SELECT DISTINCT rtrim(address, '0123456789') FROM (
	SELECT their_id AS address FROM whatsmeow_sessions WHERE our_jid = $1::text
	UNION ALL SELECT their_id FROM whatsmeow_identity_keys WHERE our_jid = $1::text
	UNION ALL SELECT sender_id FROM whatsmeow_sender_keys WHERE our_jid = $1::text
) AS stored
-- Nearly all addresses are LIDs, which the first condition spares the search in the list.
WHERE address NOT LIKE '%!_1:%' ESCAPE '!' AND rtrim(address, '0123456789') = ANY ($2::text[])
