-- Reads the state of account $1, which has no device row: its JID, if it should have one; its restriction; the
-- remaining time and the cause of a quarantine; the last published state; the desired state; the last session snapshot;
-- when the account last stopped being READY; and the settings.
SELECT jid, restriction, restriction_reason, restricted_at,
	(SELECT rests_until - (extract(epoch FROM clock_timestamp()) * 1000000)::bigint FROM crashes x
		WHERE x.cliente = c.cliente AND rests_until > (extract(epoch FROM clock_timestamp()) * 1000000)::bigint),
	(SELECT cause FROM crashes x WHERE x.cliente = c.cliente),
	(SELECT s.payload FROM events s WHERE s.cliente = c.cliente AND s.event = 'session.status' ORDER BY s.sequence DESC LIMIT 1),
	desired,
	(SELECT snapshot FROM states l WHERE l.cliente = c.cliente),
	(SELECT s.happened_at FROM events s WHERE s.cliente = c.cliente AND s.event = 'session.status' AND s.payload LIKE '%"previous":"READY"%'
		ORDER BY s.sequence DESC LIMIT 1),
	(SELECT json_build_array(t.settings, t.has_opt_outs::integer, t.has_bot_pauses::integer, t.no_recover_missed::integer,
			p.suspended_at, p.retention_seconds, p.storage_bytes, p.min_send_pace_ms, p.max_new_chats_per_day, p.transcribe_minutes_per_day)
		FROM (SELECT 1) AS one LEFT JOIN settings t ON t.cliente = c.cliente LEFT JOIN plans p ON p.cliente = c.cliente)
FROM clientes c WHERE cliente = $1
