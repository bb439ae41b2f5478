-- Reads up to $3 accounts with IDs above $1, in order, or only account $2 unless that is 0. Each row has the device,
-- the restriction, the desired state, the last state that a session reported, with that session's process, the label and the plan.
--
-- The bounds in the joins keep a merge join from reading those tables from their start for every page.
SELECT c.cliente, COALESCE(c.jid, ''), c.restriction, c.restriction_reason, c.restricted_at, c.desired,
	COALESCE(s.incarnation, ''), COALESCE(s.snapshot, '{}'), COALESCE((SELECT t.label FROM settings t WHERE t.cliente = c.cliente), ''),
	p.suspended_at, p.retention_seconds, p.storage_bytes, p.min_send_pace_ms, p.max_new_chats_per_day, p.transcribe_minutes_per_day
FROM clientes c LEFT JOIN states s ON s.cliente = c.cliente AND s.cliente > $1::bigint
	LEFT JOIN plans p ON p.cliente = c.cliente AND p.cliente > $1::bigint
WHERE c.cliente > $1::bigint AND $2::bigint IN (0, c.cliente) AND c.desired <> 'deleted'
ORDER BY c.cliente LIMIT $3
