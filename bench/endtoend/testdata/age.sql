-- Gives account 51 a past of 3,000 rows in each table that grows with use. It also adds 200 small accounts that never start, because
-- Postgres plans differently for a table that has only one account's rows.
--
-- Chat timers and open questions are left out: a start loads the latest ones on purpose, up to device.MaxTimers and eventlog.MaxQuestions.
INSERT INTO whatsmeow_device (jid, registration_id, noise_key, identity_key, signed_pre_key, signed_pre_key_id, signed_pre_key_sig,
	adv_key, adv_details, adv_account_sig, adv_account_sig_key, adv_device_sig)
SELECT c || ':1@s.whatsapp.net', 1, k, k, k, 1, k || k, k, k, k || k, k, k || k FROM generate_series(1001, 1200) c, sha256('') k;

CREATE TEMPORARY TABLE past AS
SELECT cliente, jid, n, last + n AS sequence, (7000000 + n)::text AS lid, 7000000 + n || '@lid' AS chat, (5493000000000 + n)::text AS phone,
	upper(md5(n::text)) AS id, sha256(n::text::bytea) AS hash, (extract(epoch FROM now() - interval '2 days') + n)::bigint * 1000000 AS at
FROM (
	SELECT cliente, jid, 3000 AS size, (SELECT MAX(sequence) FROM events WHERE cliente = 51) AS last FROM clientes WHERE cliente = 51
	UNION ALL SELECT c, c || ':1@s.whatsapp.net', 30, 0 FROM generate_series(1001, 1200) c
) AS accounts, generate_series(1, size) n;

INSERT INTO settings (cliente, settings) SELECT DISTINCT cliente, '{}' FROM past ON CONFLICT DO NOTHING;
UPDATE settings SET has_opt_outs = true;

-- Half of the messages are in the chat that the test continues.
INSERT INTO events (cliente, sequence, id, event, identity, happened_at, payload, node, generation, revision, created_at, indexed)
SELECT cliente, sequence, 'evt_' || id, 'message', chat || '/' || id, at, '{}', 'node1', 1, 1, at, true FROM past;
ANALYZE events;
INSERT INTO messages (cliente, sequence, position, kind, seen, chat, message_id)
SELECT cliente, sequence, at, 0, false, CASE WHEN n % 2 = 0 THEN (SELECT MIN(chat) FROM chats) ELSE chat END, id FROM past;
INSERT INTO usage_cursors SELECT cliente, MAX(sequence) FROM past GROUP BY 1
ON CONFLICT (cliente) DO UPDATE SET sequence = excluded.sequence;
INSERT INTO usage_progress SELECT 1, MAX(created_at) FROM events ON CONFLICT DO NOTHING;
UPDATE webhook_cursors w SET sequence = (SELECT MAX(sequence) FROM events e WHERE e.cliente = w.cliente);

INSERT INTO sends (cliente, key, message_id, body_hash, done, sent_at, created_at, told)
SELECT cliente, id, id, hash, true, at, at, true FROM past;
INSERT INTO files (cliente, id, sender, chat, mine, sent_at, message, created_at)
SELECT cliente, id, chat, chat, false, at, hash, at FROM past;
INSERT INTO known_numbers (cliente, lid, pn) SELECT cliente, lid, phone FROM past;
INSERT INTO opt_outs (cliente, phone, other_phone, lid, source, created_at) SELECT cliente, phone, phone, lid, 'api', at FROM past;
INSERT INTO erased_people (cliente, hash, erased_at, cleared) SELECT cliente, id, at, true FROM past;

INSERT INTO whatsmeow_lid_map (lid, pn) SELECT DISTINCT lid, phone FROM past;
INSERT INTO whatsmeow_contacts (our_jid, their_jid, push_name) SELECT jid, chat, id FROM past;
INSERT INTO whatsmeow_chat_settings (our_jid, chat_jid) SELECT jid, chat FROM past;
INSERT INTO whatsmeow_identity_keys (our_jid, their_id, identity) SELECT jid, lid || '_1:0', hash FROM past;
INSERT INTO whatsmeow_sessions (our_jid, their_id, session) SELECT jid, lid || '_1:0', hash FROM past;
INSERT INTO whatsmeow_sender_keys (our_jid, chat_id, sender_id, sender_key) SELECT jid, n % 30 || '@g.us', lid || '_1:0', hash FROM past;
INSERT INTO whatsmeow_privacy_tokens (our_jid, their_jid, token, timestamp) SELECT jid, chat, hash, at / 1000000 FROM past;
INSERT INTO whatsmeow_message_secrets (our_jid, chat_jid, sender_jid, message_id, key) SELECT jid, chat, chat, id, hash FROM past;
INSERT INTO whatsmeow_event_buffer (our_jid, ciphertext_hash, server_timestamp, insert_timestamp)
SELECT jid, hash, at / 1000000, at / 1000 FROM past;
INSERT INTO whatsmeow_retry_buffer (our_jid, chat_jid, message_id, format, plaintext, timestamp)
SELECT jid, chat, id, 'wa', hash, at / 1000 FROM past;

ANALYZE;
