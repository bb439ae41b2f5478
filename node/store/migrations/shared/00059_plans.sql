-- +goose Up

-- What an operator has imposed on an account (account.Plan). A row outlives its account, so it doesn't refer to settings.
CREATE TABLE plans (
	cliente               BIGINT  PRIMARY KEY,
	suspended_at          BIGINT  NOT NULL, -- 0 unless the account is suspended
	retention_seconds     BIGINT  NOT NULL,
	storage_bytes         BIGINT  NOT NULL,
	min_send_pace_ms      BIGINT  NOT NULL,
	max_new_chats_per_day BIGINT  NOT NULL
);

CREATE INDEX plans_suspended ON plans (cliente, suspended_at) WHERE suspended_at > 0;
