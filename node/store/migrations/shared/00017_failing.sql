-- +goose Up

-- Since when a webhook accepts nothing, and what its endpoint answered last.
ALTER TABLE webhooks ADD COLUMN failing_since BIGINT NOT NULL DEFAULT 0; -- 0: it accepts events
ALTER TABLE webhooks ADD COLUMN last_answer TEXT NOT NULL DEFAULT '';
