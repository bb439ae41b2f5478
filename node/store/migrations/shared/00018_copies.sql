-- +goose Up

-- Tells an old copy of this store from the store that the cluster uses (protocol rule 1).
ALTER TABLE birth ADD COLUMN counter BIGINT NOT NULL DEFAULT 0;    -- advanced while the cluster runs; etcd's copy follows it
ALTER TABLE birth ADD COLUMN counted_at BIGINT NOT NULL DEFAULT 0; -- by the database's clock
ALTER TABLE birth ADD COLUMN backup TEXT NOT NULL DEFAULT '';      -- made: a backup; accepted: by an operator, and not used yet
