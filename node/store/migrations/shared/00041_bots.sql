-- +goose Up

-- The chats in which bots stay quiet. A person has a row for each of their addresses.
CREATE TABLE bot_pauses (
	cliente BIGINT NOT NULL REFERENCES settings ON DELETE CASCADE,
	chat    TEXT   NOT NULL, -- a JID
	ends_at BIGINT NOT NULL,
	PRIMARY KEY (cliente, chat)
);
CREATE INDEX bot_pauses_end ON bot_pauses (ends_at);

ALTER TABLE settings ADD COLUMN pause_bot_minutes INTEGER NOT NULL DEFAULT 0;
ALTER TABLE settings ADD COLUMN has_bot_pauses BOOLEAN NOT NULL DEFAULT false; -- spares other accounts a query for each message

-- JSON: the state and options of a webhook that older nodes would deliver wrongly; '' for any other. See webhooks.extension.
ALTER TABLE webhooks ADD COLUMN extension TEXT NOT NULL DEFAULT '';

-- A burst is stored like an event that waits for a retry, under the sequence number of its first message.
ALTER TABLE dead_letters ADD COLUMN members TEXT NOT NULL DEFAULT ''; -- the sequence numbers of all its messages; '' unless it is a burst
ALTER TABLE dead_letters ADD COLUMN chat_hash BIGINT NOT NULL DEFAULT 0; -- equal for the bursts of one chat
