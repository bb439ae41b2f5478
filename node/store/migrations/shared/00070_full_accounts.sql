-- +goose Up

-- When a measurement first found the account at its storage limit, or 0. It only tells the overview which accounts to list.
ALTER TABLE clientes ADD COLUMN full_since BIGINT NOT NULL DEFAULT 0;
