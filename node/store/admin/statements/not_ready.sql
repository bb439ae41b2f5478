-- Reads the accounts that are restricted, or whose last reported state isn't READY, with the columns of accounts.sql but no label.
--
-- It scans both tables, but joins and returns only those accounts. An index would slow down every change of state.
SELECT c.cliente, COALESCE(c.jid, ''), c.restriction, c.restriction_reason, c.restricted_at, c.desired,
	COALESCE(s.incarnation, ''), COALESCE(s.snapshot, '{}'), '',
	p.suspended_at, p.retention_seconds, p.storage_bytes, p.min_send_pace_ms, p.max_new_chats_per_day, p.transcribe_minutes_per_day
FROM clientes c LEFT JOIN states s ON s.cliente = c.cliente LEFT JOIN plans p ON p.cliente = c.cliente
WHERE c.desired <> 'deleted' AND c.cliente IN (
	SELECT cliente FROM states WHERE snapshot NOT LIKE '%"State":"READY"%' UNION SELECT cliente FROM clientes WHERE restriction <> 0
)
