-- +goose Up

-- What an operator wants of the account: running, stopped, or deleted, which whoever owns it next sees to.
ALTER TABLE clientes ADD COLUMN desired TEXT NOT NULL DEFAULT 'running';

-- What sessions say of themselves, so that any node can list all accounts. It counts while that process owns the cliente.
CREATE TABLE states (
	cliente     BIGINT PRIMARY KEY,
	incarnation TEXT   NOT NULL, -- of the owner's process
	snapshot    TEXT   NOT NULL  -- JSON (account.Snapshot)
);

-- API keys that all nodes take, beside those of a node's own file.
CREATE TABLE api_keys (
	name       TEXT   PRIMARY KEY,
	grants     TEXT   NOT NULL, -- its line in a keys file (router/keys)
	expires_at BIGINT NOT NULL, -- 0: never
	created_at BIGINT NOT NULL,
	used_at    BIGINT NOT NULL  -- 0: never; behind by a minute
);

-- Who ordered what.
CREATE TABLE acts (
	id  TEXT PRIMARY KEY, -- a ULID, which sorts by time
	act TEXT NOT NULL     -- JSON (account.AuditEntry)
);
