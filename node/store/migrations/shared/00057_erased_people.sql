-- +goose Up

-- A row for each address of an erased person. What was written before erased_at is not stored again.
CREATE TABLE erased_people (
	cliente   BIGINT  NOT NULL REFERENCES settings ON DELETE CASCADE,
	hash      TEXT    NOT NULL,
	erased_at BIGINT  NOT NULL,
	cleared   BOOLEAN NOT NULL DEFAULT false, -- a later login has cleared the plaintexts that precede erased_at
	PRIMARY KEY (cliente, hash)
);
