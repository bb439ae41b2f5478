-- +goose Up

-- A row for each address of an erased person. What was written before erased_at is not stored again.
CREATE TABLE erased_people (
	cliente   BIGINT NOT NULL REFERENCES settings ON DELETE CASCADE,
	hash      TEXT   NOT NULL,
	erased_at BIGINT NOT NULL,
	PRIMARY KEY (cliente, hash)
);
