-- Saves a device, in a fenced transaction. This is whatsmeow's statement with our column sealed. A device's keys never change, so an
-- existing row keeps them in the form that they have.
INSERT INTO whatsmeow_device (jid, lid, registration_id, noise_key, identity_key, signed_pre_key, adv_key, sealed,
	signed_pre_key_id, signed_pre_key_sig, adv_details, adv_account_sig, adv_account_sig_key, adv_device_sig,
	platform, business_name, push_name, facebook_uuid, lid_migration_ts, companion_meta_nonce)
VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, $10, $11, $12, $13, $14, $15, $16, $17, $18, $19, $20)
ON CONFLICT (jid) DO UPDATE SET lid = excluded.lid, platform = excluded.platform, business_name = excluded.business_name,
	push_name = excluded.push_name, lid_migration_ts = excluded.lid_migration_ts, companion_meta_nonce = excluded.companion_meta_nonce
