-- +goose Up

-- Which terms a block has: see account.SearchVersion. Older nodes write version 0, and newer ones replace those rows in the background.
ALTER TABLE search_terms ADD COLUMN version BIGINT NOT NULL DEFAULT 0;
