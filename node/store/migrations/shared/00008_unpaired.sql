-- +goose Up

-- Those whose rows may go (clientes.go): few among very many.
CREATE INDEX clientes_unpaired ON clientes (cliente) WHERE jid IS NULL AND NOT paired AND restriction = 0;
