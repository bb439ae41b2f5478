-- +goose Up

-- How many events the retention has deleted before the webhook got them, and when that last happened.
ALTER TABLE webhooks ADD COLUMN expired_events BIGINT NOT NULL DEFAULT 0;
ALTER TABLE webhooks ADD COLUMN expired_at BIGINT NOT NULL DEFAULT 0;

-- The overview looks for deliveries that keep failing, among any number of dead letters.
CREATE INDEX webhook_deliveries_retrying ON webhook_deliveries (webhook) WHERE state = 'retrying' AND tries > 1;
