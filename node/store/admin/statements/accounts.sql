-- Reads up to $3 accounts above cliente $1, or cliente $2 alone unless that is 0, in order: whether they are paired and under a
-- restriction, what an operator wants of them, and what their sessions have said of themselves last, in which process.
SELECT c.cliente, COALESCE(c.jid, ''), c.restriction, c.restriction_reason, c.restricted_at, c.desired,
	COALESCE(s.incarnation, ''), COALESCE(s.snapshot, '{}')
FROM clientes c LEFT JOIN states s ON s.cliente = c.cliente
WHERE c.cliente > $1::bigint AND $2::bigint IN (0, c.cliente) AND c.desired <> 'deleted'
ORDER BY c.cliente LIMIT $3
