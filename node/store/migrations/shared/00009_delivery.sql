-- +goose Up

-- Where events are posted to.
CREATE TABLE webhooks (
	id      TEXT    PRIMARY KEY,
	cliente BIGINT  NOT NULL, -- 0: every cliente
	active  BOOLEAN NOT NULL, -- it is enabled and not paused, so that its events are somebody's to deliver
	config  TEXT    NOT NULL  -- all of it, as JSON (account.Webhook)
);

-- How far each webhook has got in the log of each cliente. No row: at its beginning.
CREATE TABLE deliveries (
	cliente  BIGINT NOT NULL,
	webhook  TEXT   NOT NULL,
	sequence BIGINT NOT NULL, -- of the last event that was delivered, skipped or given up
	PRIMARY KEY (cliente, webhook)
);

-- Events that a webhook was not given in the end.
CREATE TABLE dead_letters (
	webhook  TEXT    NOT NULL,
	cliente  BIGINT  NOT NULL,
	sequence BIGINT  NOT NULL,
	number   BIGINT  NOT NULL, -- when it was given up, in nanoseconds since 1970: the latest has the greatest
	event_id TEXT    NOT NULL,
	tries    INTEGER NOT NULL,
	status   INTEGER NOT NULL, -- of the last answer; 0: there was none
	reason   TEXT    NOT NULL,
	marked   BOOLEAN NOT NULL, -- it is to be delivered once more
	PRIMARY KEY (webhook, cliente, sequence)
);
CREATE INDEX dead_letters_number ON dead_letters (webhook, number);
CREATE INDEX dead_letters_marked ON dead_letters (cliente) WHERE marked;

-- The highest number of each log whose events were deleted as they were old: numbers go on from there.
CREATE TABLE expired (
	cliente  BIGINT PRIMARY KEY,
	sequence BIGINT NOT NULL
);

-- Readers of all logs, and whoever deletes what is old, go by time: the database's (before this migration, the owner's).
CREATE INDEX events_created ON events (created_at);
-- The state that was told last is read with each device.
CREATE INDEX events_status ON events (cliente, sequence) WHERE event = 'session.status';
