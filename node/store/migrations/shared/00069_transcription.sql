-- +goose Up

ALTER TABLE plans ADD COLUMN transcribe_minutes_per_day BIGINT NOT NULL DEFAULT 0;
ALTER TABLE usage_days ADD COLUMN transcribed_seconds BIGINT NOT NULL DEFAULT 0;
