-- +goose Up

-- When jid or desired was last written; NULL if not since this migration. Sweeps use it to find the accounts that have changed (rule 10).
-- Triggers set it, because older nodes and their commands don't know the column.
--
-- The time is raised above that of all other rows, so it follows the order of commits. A plain counter would repeat a value after the
-- latest row was deleted.
ALTER TABLE clientes ADD COLUMN last_change BIGINT;
CREATE INDEX clientes_changed ON clientes (last_change) WHERE last_change IS NOT NULL;

-- +goose StatementBegin
CREATE TRIGGER clientes_inserted AFTER INSERT ON clientes BEGIN
	UPDATE clientes SET last_change = max(CAST((julianday('now') - 2440587.5) * 86400000000 AS INTEGER),
		(SELECT COALESCE(max(last_change), 0) + 1 FROM clientes WHERE last_change IS NOT NULL))
	WHERE cliente = NEW.cliente;
END;
-- +goose StatementEnd

-- +goose StatementBegin
CREATE TRIGGER clientes_updated AFTER UPDATE OF jid, desired ON clientes BEGIN
	UPDATE clientes SET last_change = max(CAST((julianday('now') - 2440587.5) * 86400000000 AS INTEGER),
		(SELECT COALESCE(max(last_change), 0) + 1 FROM clientes WHERE last_change IS NOT NULL))
	WHERE cliente = NEW.cliente;
END;
-- +goose StatementEnd

-- Every sweep looks for accounts whose deletion is unfinished.
CREATE INDEX clientes_deleted ON clientes (cliente) WHERE desired = 'deleted';
