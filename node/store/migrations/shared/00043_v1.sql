-- +goose Up
-- v1_upgrade.go runs this file, in one transaction with the steps that SQL can't express. Those rename birth.born to bootstrapped and
-- encryption.marker to value_marker, and move the columns that are dropped here into the JSON of their rows.

ALTER TABLE birth ADD COLUMN min_version INTEGER NOT NULL DEFAULT 1; -- the lowest migrations.Version that may use the database

ALTER TABLE settings DROP COLUMN online;
ALTER TABLE settings DROP COLUMN watched;
ALTER TABLE settings DROP COLUMN link_previews;
ALTER TABLE settings DROP COLUMN sending_rules;
ALTER TABLE settings DROP COLUMN pause_bot_minutes;

ALTER TABLE webhooks DROP COLUMN max_attempts;
ALTER TABLE webhooks DROP COLUMN user_id_in_from;
ALTER TABLE webhooks DROP COLUMN extension;

-- The copy's checksum differs from WhatsApp's, so it can be read but not changed. A 129th byte of the hash used to say that.
ALTER TABLE collections ADD COLUMN unverified BOOLEAN NOT NULL DEFAULT false;
UPDATE collections SET unverified = true, hash = substr(hash, 1, 128) WHERE length(hash) > 128;

DROP INDEX outbox_items_order;
DROP INDEX outbox_items_replies;
DROP INDEX outbox_items_deadline;

-- The item is queued in a paused batch. Later items pass it, and it expires on time.
ALTER TABLE outbox_items ADD COLUMN paused BOOLEAN NOT NULL DEFAULT false;
UPDATE outbox_items SET paused = (finished_at = 0), send_at = paused_send_at WHERE paused_send_at > 0;
ALTER TABLE outbox_items DROP COLUMN paused_send_at;

-- An item that has failed or expired keeps its message.
UPDATE outbox_items SET message = failed_message WHERE failed_message IS NOT NULL;
ALTER TABLE outbox_items DROP COLUMN failed_message;

-- As before, no index's condition follows from another's, so a statement selects one by repeating its condition.
CREATE INDEX outbox_items_order ON outbox_items (cliente, held, send_at, id) WHERE finished_at = 0 AND NOT paused;
CREATE INDEX outbox_items_replies ON outbox_items (cliente, send_at, id) WHERE reply AND state IN ('queued', 'sending') AND NOT paused;
CREATE INDEX outbox_items_deadline ON outbox_items (cliente, deadline) WHERE finished_at = 0 AND message IS NOT NULL;
