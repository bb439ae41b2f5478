-- +goose Up

-- These options have their own columns because older nodes drop unknown fields when they rewrite webhooks.config.
ALTER TABLE webhooks ADD COLUMN max_attempts INTEGER NOT NULL DEFAULT 0; -- 0: the default
ALTER TABLE webhooks ADD COLUMN user_id_in_from BOOLEAN NOT NULL DEFAULT false;

-- The failed calls that count toward an event's retry limits, so that the limits hold across a failover.
ALTER TABLE dead_letters ADD COLUMN attempts INTEGER NOT NULL DEFAULT 0;
ALTER TABLE dead_letters ADD COLUMN first_attempt BIGINT NOT NULL DEFAULT 0; -- microseconds since 1970; 0: none
