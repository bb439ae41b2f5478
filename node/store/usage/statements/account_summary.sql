-- Reads, for account $1, its device, its last sequence number, the size of its outbox's files, the limit of its plan, and whether it is
-- marked as full.
SELECT COALESCE(c.jid, ''), COALESCE((SELECT MAX(e.sequence) FROM events e WHERE e.cliente = $1::bigint), 0),
	COALESCE((SELECT q.file_bytes FROM outbox_queues q WHERE q.cliente = $1::bigint), 0),
	COALESCE((SELECT p.storage_bytes FROM plans p WHERE p.cliente = $1::bigint), 0), c.full_since > 0
FROM clientes c WHERE c.cliente = $1::bigint
