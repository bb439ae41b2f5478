-- +goose Up

-- What is set for an account: its proxy, its pace and the like. A cliente may have settings before it exists otherwise, so that
-- its first connection heeds them.
CREATE TABLE settings (
	cliente  BIGINT PRIMARY KEY,
	settings TEXT   NOT NULL -- JSON (account.Settings), with the proxy's password in clear
);

-- What sessions have said of clientes that are forgotten was left behind before.
DELETE FROM states WHERE cliente NOT IN (SELECT cliente FROM clientes);
