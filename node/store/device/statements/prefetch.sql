-- Reads everything that device $1 needs for a message to the devices $2: ratchets, identity keys, the privacy tokens of
-- the people $3, and the salt for people without a token.
SELECT 's', their_id, session, 0, 0 FROM whatsmeow_sessions WHERE our_jid = $1 AND their_id = ANY (ARRAY(SELECT unnest($2::text[])))
UNION ALL SELECT 'i', their_id, identity, 0, 0 FROM whatsmeow_identity_keys
	WHERE our_jid = $1 AND their_id = ANY (ARRAY(SELECT unnest($2::text[])))
UNION ALL SELECT 'n', '', salt, 0, 0 FROM whatsmeow_nct_salt WHERE our_jid = $1
UNION ALL SELECT 't', their_jid, token, timestamp, sender_timestamp FROM whatsmeow_privacy_tokens
	WHERE our_jid = $1 AND their_jid = ANY (ARRAY(SELECT unnest($3::text[])))
