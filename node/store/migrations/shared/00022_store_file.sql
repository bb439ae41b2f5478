-- +goose Up

-- These columns let a single node on SQLite detect that it starts on a copy of a running node's store.
ALTER TABLE birth ADD COLUMN file_id TEXT NOT NULL DEFAULT '';              -- the file's identity at the last start
ALTER TABLE birth ADD COLUMN file_in_use BOOLEAN NOT NULL DEFAULT false;    -- true from a start until a clean shutdown
ALTER TABLE birth ADD COLUMN file_id_stable BOOLEAN NOT NULL DEFAULT true;  -- the identity survived the last clean restart
