-- Reads everything that the accounts $1 need to log in, with a row for each that has a device. whatsmeow itself would
-- need three statements per account.
--
-- The device's columns are followed by: the number of uploaded prekeys; the last event's sequence number; whether there
-- are legacy messages to move; the last published state; the open sends; the remaining time and the cause
-- of a quarantine; the desired state; the time of the latest erasure of a person;
-- the settings; the $6 latest chat timers; whether history chunks are pending (with
-- keys between $7 and $8); until when another gateway may have the same keys; the $9 latest questions; whether the
-- account follows an app state collection; and the last session snapshot.
-- Open sends are those whose callers may not know the outcome: the newest $5 since $4, with generated keys between $2
-- and $3. Release 5496dd9 left the column told NULL, so its sends are open until they are done.
-- ORDER BY + makes SQLite compute all rows before it returns the first, because its driver cannot interrupt a statement
-- after that.
SELECT c.cliente, d.jid, d.lid, d.registration_id, d.noise_key, d.identity_key,
	d.signed_pre_key, d.signed_pre_key_id, d.signed_pre_key_sig,
	d.adv_key, d.adv_details, d.adv_account_sig, d.adv_account_sig_key, d.adv_device_sig,
	d.platform, d.business_name, d.push_name, d.facebook_uuid, d.lid_migration_ts, d.companion_meta_nonce, d.sealed,
	(SELECT count(*) FROM whatsmeow_pre_keys p WHERE p.jid = d.jid AND p.uploaded = true),
	(SELECT COALESCE(MAX(number), 0) FROM (
		SELECT MAX(e.sequence) AS number FROM events e WHERE e.cliente = c.cliente
		UNION ALL SELECT x.sequence FROM expired x WHERE x.cliente = c.cliente
	) AS numbers),
	EXISTS (SELECT 1 FROM outbox o WHERE o.cliente = c.cliente),
	(SELECT s.payload FROM events s WHERE s.cliente = c.cliente AND s.event = 'session.status' ORDER BY s.sequence DESC LIMIT 1),
	(SELECT json_agg(json_build_array(key, message_id, encode(body_hash, 'hex'), created_at)) FROM (
		SELECT key, message_id, body_hash, created_at FROM sends s
		WHERE s.cliente = c.cliente AND s.key BETWEEN $2 AND $3 AND s.created_at > $4 AND (s.told = false OR s.told IS NULL AND NOT s.done)
		ORDER BY s.created_at DESC LIMIT $5
	) AS begun),
	(SELECT rests_until - (extract(epoch FROM clock_timestamp()) * 1000000)::bigint FROM crashes x
		WHERE x.cliente = c.cliente AND rests_until > (extract(epoch FROM clock_timestamp()) * 1000000)::bigint),
	(SELECT cause FROM crashes x WHERE x.cliente = c.cliente),
	c.desired,
	(SELECT COALESCE(MAX(erased_at), 0) FROM erased_people p WHERE p.cliente = c.cliente),
	(SELECT json_build_array(t.settings, t.has_opt_outs::integer, t.has_bot_pauses::integer, t.no_recover_missed::integer,
			p.suspended_at, p.retention_seconds, p.storage_bytes, p.min_send_pace_ms, p.max_new_chats_per_day, p.transcribe_minutes_per_day)
		FROM (SELECT 1) AS one LEFT JOIN settings t ON t.cliente = c.cliente LEFT JOIN plans p ON p.cliente = c.cliente),
	(SELECT json_agg(json_build_array(chat, seconds, set_at)) FROM (
		SELECT chat, seconds, set_at FROM timers t WHERE t.cliente = c.cliente ORDER BY t.set_at DESC LIMIT $6
	) AS t),
	EXISTS (SELECT 1 FROM whatsmeow_event_buffer b
		WHERE b.our_jid = d.jid AND b.ciphertext_hash > $7 AND b.ciphertext_hash < $8 AND b.plaintext IS NOT NULL),
	COALESCE((SELECT p.shared_until FROM portings p WHERE p.jid = c.jid), 0),
	(SELECT json_agg(json_build_array(chat, message, asked_at)) FROM (
		SELECT chat, message, asked_at FROM questions q WHERE q.cliente = c.cliente ORDER BY q.asked_at DESC LIMIT $9
	) AS q),
	EXISTS (SELECT 1 FROM collections l WHERE l.cliente = c.cliente),
	(SELECT snapshot FROM states l WHERE l.cliente = c.cliente)
FROM clientes c JOIN whatsmeow_device d ON d.jid = c.jid WHERE c.cliente = ANY (ARRAY(SELECT unnest($1::bigint[])))
ORDER BY +c.cliente
