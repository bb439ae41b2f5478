-- Reads the accounts $1 in order, with the columns of accounts.sql.
SELECT c.cliente, COALESCE(c.jid, ''), c.restriction, c.restriction_reason, c.restricted_at, c.desired,
	COALESCE(s.incarnation, ''), COALESCE(s.snapshot, '{}'), COALESCE((SELECT t.label FROM settings t WHERE t.cliente = c.cliente), '')
FROM clientes c LEFT JOIN states s ON s.cliente = c.cliente
WHERE c.cliente = ANY ($1::bigint[]) AND c.desired <> 'deleted'
ORDER BY c.cliente
