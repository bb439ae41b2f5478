-- +goose Up

-- The ID of the last transaction that wrote jid or desired; NULL if none has since this migration. Sweeps use it to find the accounts
-- that have changed (rule 10). A trigger sets it, because older nodes and their commands don't know the column.
ALTER TABLE clientes ADD COLUMN last_change BIGINT;
CREATE INDEX clientes_changed ON clientes (last_change) WHERE last_change IS NOT NULL;

-- +goose StatementBegin
CREATE FUNCTION set_last_change() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
	NEW.last_change := txid_current();
	RETURN NEW;
END
$$;
-- +goose StatementEnd
CREATE TRIGGER clientes_written BEFORE INSERT OR UPDATE OF jid, desired ON clientes FOR EACH ROW EXECUTE FUNCTION set_last_change();

-- Every sweep looks for accounts whose deletion is unfinished.
CREATE INDEX clientes_deleted ON clientes (cliente) WHERE desired = 'deleted';
