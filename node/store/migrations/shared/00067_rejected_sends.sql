-- +goose Up

-- Requests to send that got an error (account.RejectedSend). Release 1.1 skips this table when it erases a person, so request, retry_key
-- and recipient are hashes under a key that the database doesn't have.
CREATE TABLE rejected_sends (
	cliente     BIGINT NOT NULL REFERENCES clientes ON DELETE CASCADE,
	request     TEXT   NOT NULL,
	code        TEXT   NOT NULL,
	retry_key   TEXT   NOT NULL,
	recipient   TEXT   NOT NULL,
	last_digits TEXT   NOT NULL,
	route       TEXT   NOT NULL,
	key_name    TEXT   NOT NULL,
	request_id  TEXT   NOT NULL,
	repeats     BIGINT NOT NULL,
	first_at    BIGINT NOT NULL,
	last_at     BIGINT NOT NULL,
	resolved_at BIGINT NOT NULL,
	PRIMARY KEY (cliente, request, code)
);

CREATE INDEX rejected_sends_by_recipient ON rejected_sends (recipient, cliente);
CREATE INDEX rejected_sends_by_age ON rejected_sends (last_at);
CREATE INDEX rejected_sends_unresolved ON rejected_sends (cliente, retry_key) WHERE resolved_at = 0;

-- The overview counts these items together with the rejected sends.
CREATE INDEX outbox_items_failed ON outbox_items (cliente, finished_at) WHERE state IN ('failed', 'expired');
