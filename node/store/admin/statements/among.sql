-- Reads the accounts $1 in order, with the columns of accounts.sql.
SELECT c.cliente, COALESCE(c.jid, ''), c.restriction, c.restriction_reason, c.restricted_at, c.desired,
	COALESCE(s.incarnation, ''), COALESCE(s.snapshot, '{}'), COALESCE((SELECT t.label FROM settings t WHERE t.cliente = c.cliente), ''),
	p.suspended_at, p.retention_seconds, p.storage_bytes, p.min_send_pace_ms, p.max_new_chats_per_day, p.transcribe_minutes_per_day
FROM clientes c LEFT JOIN states s ON s.cliente = c.cliente LEFT JOIN plans p ON p.cliente = c.cliente
WHERE c.cliente = ANY ($1::bigint[]) AND c.desired <> 'deleted'
ORDER BY c.cliente
