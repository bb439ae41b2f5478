-- +goose Up

ALTER TABLE api_keys ADD COLUMN revision BIGINT NOT NULL DEFAULT 0; -- the number of changes and rotations
ALTER TABLE api_keys ADD COLUMN default_cliente BIGINT NOT NULL DEFAULT 0; -- 0 if there is none
ALTER TABLE api_keys ADD COLUMN former_secrets TEXT NOT NULL DEFAULT '[]'; -- JSON: their hashes, and when they end
