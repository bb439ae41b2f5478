-- +goose Up

-- A new database gets its row only after the migrations, so this marks those that an earlier release has used.
ALTER TABLE birth ADD COLUMN upgraded BOOLEAN NOT NULL DEFAULT false;
UPDATE birth SET upgraded = true;
