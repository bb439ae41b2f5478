-- +goose Up

-- Messages by account and hour. An account has at most 24 rows, each of which is reused a day later, so nothing needs pruning. The rows
-- refer to clientes, so they also go when an older node deletes the account.
CREATE TABLE message_counts (
	cliente  BIGINT NOT NULL REFERENCES clientes ON DELETE CASCADE,
	slot     BIGINT NOT NULL, -- hour % 24
	hour     BIGINT NOT NULL, -- hours since 1970, by the database's clock
	sent     BIGINT NOT NULL,
	failed   BIGINT NOT NULL,
	received BIGINT NOT NULL,
	PRIMARY KEY (cliente, slot)
);

-- The same for all accounts together.
CREATE TABLE message_totals (
	slot     BIGINT PRIMARY KEY,
	hour     BIGINT NOT NULL,
	sent     BIGINT NOT NULL,
	failed   BIGINT NOT NULL,
	received BIGINT NOT NULL
);

-- The nodes that have joined the cluster and haven't shut down cleanly. One that etcd doesn't list is missing.
CREATE TABLE nodes (
	name        TEXT   PRIMARY KEY,
	incarnation TEXT   NOT NULL,
	seen_at     BIGINT NOT NULL -- by the database's clock
);
