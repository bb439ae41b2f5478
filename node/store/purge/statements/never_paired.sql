-- Finds up to $3 accounts with IDs above $1 that were created before $2 and never paired, with the tokens of their
-- fences.
--
-- The conditions on jid, paired and restriction match those of the index clientes_unpaired.
SELECT c.cliente, f.generation, f.revision FROM clientes c JOIN fences f ON f.cliente = c.cliente
WHERE c.jid IS NULL AND NOT c.paired AND c.restriction = 0 AND c.desired = 'running' AND c.cliente > $1 AND c.created_at < $2
ORDER BY c.cliente LIMIT $3
