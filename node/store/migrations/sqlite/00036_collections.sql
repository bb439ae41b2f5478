-- +goose Up

-- The app state collections that an account follows: see node/session/internal/appsync. A version, its MACs and its values change in one
-- transaction. The table refers to settings, so its rows also go when an older node deletes the account.
CREATE TABLE collections (
	cliente               BIGINT NOT NULL REFERENCES settings ON DELETE CASCADE,
	name                  TEXT   NOT NULL,
	version               BIGINT NOT NULL DEFAULT 0,
	hash                  BLOB, -- the LTHash; NULL until a fetch has succeeded
	recovery_requested_at BIGINT NOT NULL DEFAULT 0,
	PRIMARY KEY (cliente, name)
);

-- One row for each record of a collection. The hash of the next version is computed from them.
CREATE TABLE collection_macs (
	cliente   BIGINT NOT NULL,
	name      TEXT   NOT NULL,
	index_mac BLOB   NOT NULL,
	value_mac BLOB   NOT NULL,
	PRIMARY KEY (cliente, name, index_mac),
	FOREIGN KEY (cliente, name) REFERENCES collections ON DELETE CASCADE
);

-- The values of those records that the API shows.
CREATE TABLE collection_values (
	cliente   BIGINT NOT NULL,
	name      TEXT   NOT NULL,
	path      BLOB   NOT NULL, -- the index; binary, so that a prefix is a range in every collation
	index_mac BLOB   NOT NULL,
	data      BLOB   NOT NULL, -- protobuf
	chat      TEXT, -- with sender, the JIDs in the index
	sender    TEXT,
	PRIMARY KEY (cliente, name, path),
	FOREIGN KEY (cliente, name) REFERENCES collections ON DELETE CASCADE
);

-- Collections belong to the linked phone. A trigger deletes them with the device, because older nodes and their commands don't know the
-- tables. A restricted account keeps its jid, but not its device.
-- +goose StatementBegin
CREATE TRIGGER clientes_device_changed AFTER UPDATE OF jid, restriction ON clientes
WHEN OLD.jid IS NOT NEW.jid OR NEW.restriction <> 0 BEGIN
	DELETE FROM collections WHERE cliente = NEW.cliente;
END;
-- +goose StatementEnd
