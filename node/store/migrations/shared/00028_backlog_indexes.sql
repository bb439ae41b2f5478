-- +goose Up

-- Every node looks for undelivered events of unlinked and stopped accounts once a minute.
CREATE INDEX clientes_not_running ON clientes (cliente) WHERE jid IS NULL OR desired = 'stopped';
CREATE INDEX webhooks_cliente ON webhooks (cliente);
