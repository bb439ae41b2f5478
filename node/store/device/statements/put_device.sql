-- Stores a new device, in a fenced transaction. This is whatsmeow's statement with our column sealed.
INSERT INTO whatsmeow_device (jid, lid, registration_id, noise_key, identity_key, signed_pre_key, adv_key, sealed,
	signed_pre_key_id, signed_pre_key_sig, adv_details, adv_account_sig, adv_account_sig_key, adv_device_sig,
	platform, business_name, push_name, facebook_uuid, lid_migration_ts, companion_meta_nonce)
VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17, $18, $19, $20)
