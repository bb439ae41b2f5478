-- +goose Up

-- Chats in which the last message of the account offers choices, so that a text there may be one of them. The choices themselves are in
-- the message's event.
CREATE TABLE questions (
	cliente  BIGINT NOT NULL,
	chat     TEXT   NOT NULL, -- JID; a person has two, and the row that was set last counts
	message  TEXT   NOT NULL, -- WhatsApp's ID
	asked_at BIGINT NOT NULL,
	PRIMARY KEY (cliente, chat)
);
CREATE INDEX questions_asked ON questions (asked_at);
