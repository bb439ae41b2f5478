-- +goose Up

-- Whether credentials are encrypted (package seal). The first process that opens the store inserts the only row.
CREATE TABLE encryption (
	id     INTEGER PRIMARY KEY CHECK (id = 1),
	marker BYTEA  NOT NULL,                 -- random; starts every sealed value
	mode   TEXT   NOT NULL DEFAULT 'plain', -- plain, encrypting, encrypted or decrypting
	epoch  BIGINT NOT NULL DEFAULT 0,       -- incremented by each change of mode
	master TEXT   NOT NULL DEFAULT ''       -- the master key that wraps new account keys; '' in the mode plain
);

-- The key of each account. Account 0 has the key of the webhooks that apply to all accounts.
CREATE TABLE account_keys (
	cliente BIGINT PRIMARY KEY,
	id      BIGINT NOT NULL, -- random; sealed values name it
	master  TEXT   NOT NULL, -- number and fingerprint of the master key
	wrapped BYTEA  NOT NULL
);

-- What each node that has a key file reports to the commands that change the encryption.
CREATE TABLE key_holders (
	node        TEXT PRIMARY KEY,
	incarnation TEXT   NOT NULL,
	masters     TEXT   NOT NULL, -- numbers and fingerprints of its master keys
	epoch       BIGINT NOT NULL, -- it has no write of an earlier epoch in progress
	reported_at BIGINT NOT NULL  -- by the database's clock
);

-- advanced_at replaces counted_at, which only older releases still use. Encrypting the store renames counted_at to lock them out.
ALTER TABLE birth ADD COLUMN advanced_at BIGINT NOT NULL DEFAULT 0;
UPDATE birth SET advanced_at = counted_at;
