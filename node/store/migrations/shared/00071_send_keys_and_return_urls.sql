-- +goose Up

-- The key under which the table sends would have the rejected request's message, or ''.
ALTER TABLE rejected_sends ADD COLUMN send_key TEXT NOT NULL DEFAULT '';

-- Where the linking page leads once the phone is linked, or ''.
ALTER TABLE link_tokens ADD COLUMN return_url TEXT NOT NULL DEFAULT '';

-- As in migration 68, this marks a database that an earlier release has used.
UPDATE birth SET upgraded = true;
