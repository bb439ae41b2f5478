-- +goose Up

-- The last time that an account, or one of its contacts, was deleted. Every node then drops the account's files from its cache.
CREATE TABLE erasures (
	cliente   BIGINT  PRIMARY KEY,
	erased_at BIGINT  NOT NULL, -- by the database's clock, raised if necessary so that it always grows
	finished  BOOLEAN NOT NULL  -- the account's former devices are gone too, and a SQLite file has no copy of the deleted rows
);
CREATE INDEX erasures_erased ON erasures (erased_at);
CREATE INDEX erasures_unfinished ON erasures (cliente) WHERE NOT finished;

-- A deletion asks whether another account knows a pair. On Postgres, new pairs wait while the index is built, so the operator of a large
-- cluster may have created it beforehand with CONCURRENTLY.
CREATE INDEX IF NOT EXISTS known_numbers_lid ON known_numbers (lid) WHERE cliente <> 0;
