-- +goose Up

-- The caller's name for the account. It isn't part of the JSON, because nodes of release 0.3 drop unknown fields when they rewrite that.
ALTER TABLE settings ADD COLUMN label TEXT NOT NULL DEFAULT '';
