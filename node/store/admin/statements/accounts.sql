-- Reads up to $3 accounts with IDs above $1, in order, or only account $2 unless that is 0. Each row has the device,
-- the restriction, the desired state, the last state that a session reported, with that session's process, and the label.
--
-- The bound on states keeps a merge join from reading that table from its start for every page.
SELECT c.cliente, COALESCE(c.jid, ''), c.restriction, c.restriction_reason, c.restricted_at, c.desired,
	COALESCE(s.incarnation, ''), COALESCE(s.snapshot, '{}'), COALESCE((SELECT t.label FROM settings t WHERE t.cliente = c.cliente), '')
FROM clientes c LEFT JOIN states s ON s.cliente = c.cliente AND s.cliente > $1::bigint
WHERE c.cliente > $1::bigint AND $2::bigint IN (0, c.cliente) AND c.desired <> 'deleted'
ORDER BY c.cliente LIMIT $3
