-- +goose Up

-- Both columns hold the name of the caller's API key, or '' if none was required.
ALTER TABLE outbox_items ADD COLUMN sent_by TEXT NOT NULL DEFAULT '';
ALTER TABLE acts ADD COLUMN key_name TEXT NOT NULL DEFAULT '';

UPDATE acts SET key_name = COALESCE(substring(act FROM '"key":"([^"]*)"'), '');
CREATE INDEX acts_key_name ON acts (key_name, id);
